package io.mq.ejb.derby;

import io.mq.core.state.table.Column;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import java.io.ByteArrayInputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** A Derby table that stores one {@link StateTable}. Its statements follow from that table's columns. */
final class CheckpointTable<K, V> {

    /** The number of rows per JDBC batch. Larger batches use more memory and are no faster. */
    private static final int BATCH_ROWS = 1000;

    private static final Map<Class<?>, String> SQL_TYPES = Map.of(
            Boolean.class, "BOOLEAN",
            Byte.class, "SMALLINT",
            Integer.class, "INT",
            Long.class, "BIGINT",
            String.class, "VARCHAR(1024)",
            byte[].class, "BLOB");

    private final StateTable<K, V> table;
    /** Whether rows must be written one at a time, because Derby turns the streams of a batch into arrays. */
    private final boolean hasStreams;

    private final String select;
    private final String update;
    private final String insert;
    private final String delete;
    private final String clear;

    CheckpointTable(StateTable<K, V> table) {
        this.table = table;
        hasStreams = table.valueColumns().stream().anyMatch(CheckpointTable::isStreamed);
        String name = table.name();
        List<String> values = namesOf(table.valueColumns());
        List<String> keys = namesOf(table.keyColumns());
        List<String> all = Stream.concat(values.stream(), keys.stream()).toList();
        String columns = String.join(", ", all);
        String isRow =
                keys.isEmpty() ? "TRUE" : keys.stream().map(key -> key + " = ?").collect(Collectors.joining(" AND "));
        String newValues = values.stream().map(value -> value + " = ?").collect(Collectors.joining(", "));
        String places = all.stream().map(column -> "?").collect(Collectors.joining(", "));
        select = "SELECT %s FROM %s".formatted(String.join(", ", namesOf(table.columnsToRead())), name);
        update = "UPDATE %s SET %s WHERE %s".formatted(name, newValues, isRow);
        insert = "INSERT INTO %s (%s) VALUES (%s)".formatted(name, columns, places);
        delete = "DELETE FROM %s WHERE %s".formatted(name, isRow);
        clear = "DELETE FROM " + name;
    }

    private static List<String> namesOf(List<? extends Column<?>> columns) {
        return columns.stream().map(Column::name).toList();
    }

    /** Derby writes a stream page by page. Of a byte array, it would hold three more copies on the heap. */
    private static boolean isStreamed(Column<?> column) {
        return column.type().equals(ColumnType.LARGE_BYTES);
    }

    StateTable<K, V> table() {
        return table;
    }

    void create(Connection connection) throws SQLException {
        List<String> parts = new ArrayList<>();
        table.keyColumns().forEach(column -> parts.add(definitionOf(column) + " NOT NULL"));
        table.valueColumns().forEach(column -> parts.add(definitionOf(column)));
        if (!table.keyColumns().isEmpty()) {
            parts.add("PRIMARY KEY (%s)".formatted(String.join(", ", namesOf(table.keyColumns()))));
        }
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("CREATE TABLE %s (%s)".formatted(table.name(), String.join(", ", parts)));
        }
    }

    private static String definitionOf(Column<?> column) {
        ColumnType<?> type = column.type();
        return column.name() + " " + (type.equals(ColumnType.LONG_TEXT) ? "CLOB" : SQL_TYPES.get(type.javaClass()));
    }

    /** Reads all rows of this table and returns the image with those rows added. */
    StateImage load(Connection connection, StateImage image) throws SQLException {
        Map<K, V> rows = new HashMap<>();
        scan(connection, rows::put);
        return image.with(table, rows);
    }

    void scan(Connection connection, BiConsumer<K, V> visitor) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            List<Column<?>> columns = table.columnsToRead();
            while (row.next()) {
                Object[] values = new Object[columns.size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] = row.getObject(i + 1, columns.get(i).type().javaClass());
                }
                Map.Entry<K, V> entry = table.rowOf(values);
                visitor.accept(entry.getKey(), entry.getValue());
            }
        }
    }

    void save(Connection connection, StateDelta delta) throws SQLException {
        save(connection, delta.of(table));
    }

    /** Saves the difference between the stored rows and the new ones. */
    void change(Connection connection, StateImage stored, StateImage next) throws SQLException {
        Set<K> removed = new HashSet<>(stored.rows(table).keySet());
        removed.removeAll(next.rows(table).keySet());
        Map<K, V> put = new HashMap<>(next.rows(table));
        put.entrySet().removeAll(stored.rows(table).entrySet());
        save(connection, new TableDelta<>(removed, put));
    }

    private void save(Connection connection, TableDelta<K, V> changes) throws SQLException {
        run(
                connection,
                delete,
                changes.removed(),
                (statement, key) -> bindColumns(statement, 1, table.keyColumns(), key));
        put(connection, changes.put().entrySet());
    }

    void replace(Connection connection, StateImage image) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(clear);
        }
        run(connection, insert, image.rows(table).entrySet(), this::bindRow);
    }

    /** Binds the values before the key, which is the order of the parameters in an update. */
    private void bindRow(PreparedStatement statement, Map.Entry<K, V> row) throws SQLException {
        bindColumns(statement, 1, table.valueColumns(), row.getValue());
        bindColumns(statement, 1 + table.valueColumns().size(), table.keyColumns(), row.getKey());
    }

    private static <S> void bindColumns(PreparedStatement statement, int first, List<Column<S>> columns, S source)
            throws SQLException {
        for (int i = 0; i < columns.size(); i++) {
            Object value = columns.get(i).valueIn(source);
            if (isStreamed(columns.get(i)) && value instanceof byte[] bytes) {
                statement.setBinaryStream(first + i, new ByteArrayInputStream(bytes), bytes.length);
            } else {
                statement.setObject(first + i, value);
            }
        }
    }

    /** Updates existing rows and inserts the rest. */
    private void put(Connection connection, Collection<Map.Entry<K, V>> rows) throws SQLException {
        List<Map.Entry<K, V>> missing = new ArrayList<>();
        if (rows.isEmpty()) {
            return;
        }
        try (PreparedStatement statement = connection.prepareStatement(update)) {
            for (List<Map.Entry<K, V>> batch : batches(rows)) {
                int[] counts = execute(statement, batch, this::bindRow);
                for (int i = 0; i < counts.length; i++) {
                    if (counts[i] == 0) {
                        missing.add(batch.get(i));
                    }
                }
            }
        }
        run(connection, insert, missing, this::bindRow);
    }

    @FunctionalInterface
    private interface Binder<T> {
        void bind(PreparedStatement statement, T row) throws SQLException;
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
        if (hasStreams) {
            int[] counts = new int[batch.size()];
            for (int i = 0; i < counts.length; i++) {
                binder.bind(statement, batch.get(i));
                counts[i] = statement.executeUpdate();
            }
            return counts;
        }
        for (T row : batch) {
            binder.bind(statement, row);
            statement.addBatch();
        }
        return statement.executeBatch();
    }

    private static <T> List<List<T>> batches(Collection<T> rows) {
        return rows.stream().gather(Gatherers.windowFixed(BATCH_ROWS)).toList();
    }
}
