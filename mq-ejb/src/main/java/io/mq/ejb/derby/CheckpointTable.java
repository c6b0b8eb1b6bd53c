package io.mq.ejb.derby;

import io.mq.core.state.StateDelta;
import io.mq.core.state.StateImage;
import io.mq.core.state.StateTable;
import io.mq.core.state.TableDelta;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Derby table that stores one {@link StateTable}. Subclasses map keys and values to columns. */
abstract class CheckpointTable<K, V> {

    /** The number of rows per JDBC batch. Larger batches use more memory and are no faster. */
    private static final int BATCH_ROWS = 1000;

    private final StateTable<K, V> table;
    private final int since;
    private final String select;
    private final String update;
    private final String insert;
    private final String delete;
    private final String clear;

    /** Creates a table that exists in every schema version. */
    CheckpointTable(StateTable<K, V> table, String name, List<String> values, List<String> keys) {
        this(table, Schema.OLDEST, name, values, keys);
    }

    /**
     * @param since the first schema version that has the table
     * @param name the SQL table name
     * @param values the names of the value columns
     * @param keys the names of the key columns
     */
    CheckpointTable(StateTable<K, V> table, int since, String name, List<String> values, List<String> keys) {
        this.table = table;
        this.since = since;
        List<String> all = Stream.concat(values.stream(), keys.stream()).toList();
        String columns = String.join(", ", all);
        String isRow = keys.stream().map(key -> key + " = ?").collect(Collectors.joining(" AND "));
        String newValues = values.stream().map(value -> value + " = ?").collect(Collectors.joining(", "));
        String places = all.stream().map(column -> "?").collect(Collectors.joining(", "));
        select = "SELECT %s FROM %s".formatted(columns, name);
        update = "UPDATE %s SET %s WHERE %s".formatted(name, newValues, isRow);
        insert = "INSERT INTO %s (%s) VALUES (%s)".formatted(name, columns, places);
        delete = "DELETE FROM %s WHERE %s".formatted(name, isRow);
        clear = "DELETE FROM " + name;
    }

    /** Binds the value columns, in their declared order. */
    abstract void putValue(Parameters parameters, V value) throws SQLException;

    /** Binds the key columns, in their declared order. */
    abstract void putKey(Parameters parameters, K key) throws SQLException;

    /** Reads a row. The value columns come before the key columns. */
    abstract Map.Entry<K, V> read(Columns columns) throws SQLException;

    /** Returns whether rows must be written one at a time, because Derby turns the streams of a batch into arrays. */
    boolean hasStreams() {
        return false;
    }

    /** Returns the lowest schema version that can store the row. */
    int schemaFor(K key, V value) {
        return since;
    }

    /**
     * Returns the lowest schema version that can store the rows that the delta writes to this table, or 0 if there are
     * none.
     */
    final int schemaForRows(StateDelta delta) {
        return schemaForAll(delta.of(table).put());
    }

    final int schemaForRows(StateImage image) {
        return schemaForAll(image.rows(table));
    }

    private int schemaForAll(Map<K, V> rows) {
        return rows.entrySet().stream()
                .mapToInt(row -> schemaFor(row.getKey(), row.getValue()))
                .max()
                .orElse(0);
    }

    final StateTable<K, V> table() {
        return table;
    }

    final int since() {
        return since;
    }

    /** Reads all rows of this table and returns the image with those rows added. */
    final StateImage load(Connection connection, StateImage image) throws SQLException {
        Map<K, V> rows = new HashMap<>();
        scan(connection, rows::put);
        return image.with(table, rows);
    }

    final void scan(Connection connection, BiConsumer<K, V> visitor) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            while (row.next()) {
                Map.Entry<K, V> entry = read(new Columns(row));
                visitor.accept(entry.getKey(), entry.getValue());
            }
        }
    }

    final void save(Connection connection, StateDelta delta) throws SQLException {
        TableDelta<K, V> changes = delta.of(table);
        run(connection, delete, changes.removed(), this::putKey);
        put(connection, changes.put().entrySet());
    }

    final void replace(Connection connection, StateImage image) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(clear);
        }
        run(connection, insert, image.rows(table).entrySet(), this::putRow);
    }

    private void putRow(Parameters parameters, Map.Entry<K, V> row) throws SQLException {
        putValue(parameters, row.getValue());
        putKey(parameters, row.getKey());
    }

    /** Updates existing rows and inserts the rest. */
    private void put(Connection connection, Collection<Map.Entry<K, V>> rows) throws SQLException {
        List<Map.Entry<K, V>> missing = new ArrayList<>();
        if (rows.isEmpty()) {
            return;
        }
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            for (List<Map.Entry<K, V>> batch : batches(rows)) {
                int[] counts = execute(statement, batch, this::putRow);
                for (int i = 0; i < counts.length; i++) {
                    if (counts[i] == 0) {
                        missing.add(batch.get(i));
                    }
                }
            }
        }
        run(connection, insert, missing, this::putRow);
    }

    @FunctionalInterface
    private interface Binder<T> {
        void bind(Parameters parameters, T row) throws SQLException;
    }

    /** Executes a statement once per row, in batches. */
    private <T> void run(Connection connection, String sql, Collection<T> rows, Binder<T> binder) throws SQLException {
        if (rows.isEmpty()) {
            return;
        }
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (List<T> batch : batches(rows)) {
                for (int count : execute(statement, batch, binder)) {
                    if (count == Statement.EXECUTE_FAILED) {
                        throw new SQLException("a row in a batch was rejected: " + sql);
                    }
                }
            }
        }
    }

    private <T> int[] execute(PreparedStatement statement, List<T> batch, Binder<T> binder) throws SQLException {
        if (hasStreams()) {
            int[] counts = new int[batch.size()];
            for (int i = 0; i < counts.length; i++) {
                binder.bind(new Parameters(statement), batch.get(i));
                counts[i] = statement.executeUpdate();
            }
            return counts;
        }
        for (T row : batch) {
            binder.bind(new Parameters(statement), row);
            statement.addBatch();
        }
        return statement.executeBatch();
    }

    private static <T> List<List<T>> batches(Collection<T> rows) {
        List<T> all = List.copyOf(rows);
        List<List<T>> batches = new ArrayList<>();
        for (int from = 0; from < all.size(); from += BATCH_ROWS) {
            batches.add(all.subList(from, Math.min(all.size(), from + BATCH_ROWS)));
        }
        return batches;
    }
}
