package io.mq.core.state.table;

import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Describes a checkpoint table of keyed rows, column by column. Both the snapshot encoding and the checkpoint store's
 * statements follow from this description. Each table has a single instance, which is listed in {@code StateTables}.
 *
 * <p>A snapshot stores a row as its key columns and then its value columns, in their declared order. The columns of a
 * released table must therefore not change.
 */
public final class StateTable<K, V> {

    private final String name;
    private final int snapshotSince;
    private final int schemaSince;
    private final List<Column<K>> keyColumns;
    private final List<Column<V>> valueColumns;
    private final List<Column<?>> columnsToRead;
    private final Function<StoredRow, Map.Entry<K, V>> reader;

    private StateTable(Builder<K, V> builder, Function<StoredRow, Map.Entry<K, V>> reader) {
        this.name = builder.name;
        this.snapshotSince = builder.snapshotSince;
        this.schemaSince = builder.schemaSince;
        this.keyColumns = List.copyOf(builder.keyColumns);
        this.valueColumns = List.copyOf(builder.valueColumns);
        this.columnsToRead = Stream.<Column<?>>concat(keyColumns.stream(), valueColumns.stream())
                .filter(column -> !column.isDerived())
                .toList();
        this.reader = reader;
    }

    /**
     * Starts the description of a table.
     *
     * @param snapshotSince the first snapshot format version that has the table
     * @param schemaSince the number of the database schema script that creates the table
     */
    public static <K, V> Builder<K, V> named(String name, int snapshotSince, int schemaSince) {
        return new Builder<>(name, snapshotSince, schemaSince);
    }

    public String name() {
        return name;
    }

    public int snapshotSince() {
        return snapshotSince;
    }

    public int schemaSince() {
        return schemaSince;
    }

    public List<Column<K>> keyColumns() {
        return keyColumns;
    }

    public List<Column<V>> valueColumns() {
        return valueColumns;
    }

    /** Returns the key columns and then the value columns, without the derived ones. */
    public List<Column<?>> columnsToRead() {
        return columnsToRead;
    }

    /** Builds a row from the values of {@link #columnsToRead}. */
    public Map.Entry<K, V> rowOf(Object[] values) {
        return reader.apply(new StoredRow(values));
    }

    /** Returns the oldest snapshot format version that can represent a value. */
    public int versionFor(V value) {
        int version = snapshotSince;
        for (Column<V> column : valueColumns) {
            if (column.type().equals(ColumnType.LONG_TEXT)) {
                version = Math.max(version, ColumnType.versionFor((String) column.valueIn(value)));
            }
        }
        return version;
    }

    /** Writes a row to a snapshot of the given format version. */
    public void write(DataOutput out, K key, V value, int version) throws IOException {
        writeColumns(out, keyColumns, key, version);
        writeColumns(out, valueColumns, value, version);
    }

    private static <S> void writeColumns(DataOutput out, List<Column<S>> columns, S source, int version)
            throws IOException {
        for (Column<S> column : columns) {
            if (!column.isDerived()) {
                column.type().write(out, column.valueIn(source), version);
            }
        }
    }

    /** Reads a row from a snapshot of the given format version. */
    public Map.Entry<K, V> read(DataInput in, int version) throws IOException {
        Object[] values = new Object[columnsToRead.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = columnsToRead.get(i).type().read(in, version);
        }
        return rowOf(values);
    }

    @Override
    public String toString() {
        return name;
    }

    /** Collects a table's columns. {@link Column} explains derived columns. */
    public static final class Builder<K, V> {

        private final String name;
        private final int snapshotSince;
        private final int schemaSince;
        private final List<Column<K>> keyColumns = new ArrayList<>();
        private final List<Column<V>> valueColumns = new ArrayList<>();

        private Builder(String name, int snapshotSince, int schemaSince) {
            this.name = name;
            this.snapshotSince = snapshotSince;
            this.schemaSince = schemaSince;
        }

        public <T> Builder<K, V> key(String column, ColumnType<T> type, Function<K, T> getter) {
            keyColumns.add(new Column<>(column, type, getter, false));
            return this;
        }

        /** Adds the key columns {@code topic_id} and {@code partition_no}. */
        public Builder<K, V> partitionKey(Function<K, PartitionId> getter) {
            return key("topic_id", ColumnType.INT, getter.andThen(PartitionId::topicId))
                    .key("partition_no", ColumnType.INT, getter.andThen(PartitionId::partition));
        }

        public <T> Builder<K, V> derivedKey(String column, ColumnType<T> type, Function<K, T> getter) {
            keyColumns.add(new Column<>(column, type, getter, true));
            return this;
        }

        public <T> Builder<K, V> value(String column, ColumnType<T> type, Function<V, T> getter) {
            valueColumns.add(new Column<>(column, type, getter, false));
            return this;
        }

        /** Adds a column of bytes, for {@link StoredRow#nextPacked}. */
        @SuppressWarnings("ByteBufferBackingArray") // The packed buffer spans its whole array.
        public Builder<K, V> packedValue(String column, BiConsumer<V, Packer> packer) {
            return value(
                    column,
                    ColumnType.BYTES,
                    value -> Packer.pack(out -> packer.accept(value, out)).array());
        }

        public <T> Builder<K, V> derivedValue(String column, ColumnType<T> type, Function<V, T> getter) {
            valueColumns.add(new Column<>(column, type, getter, true));
            return this;
        }

        /** Completes a table whose key and value are read one after the other. */
        public StateTable<K, V> readAs(Function<StoredRow, K> key, Function<StoredRow, V> value) {
            return new StateTable<>(this, row -> Map.entry(key.apply(row), value.apply(row)));
        }

        /** Completes a table whose value is read from all columns, and contains its key. */
        public StateTable<K, V> readKeyedBy(Function<V, K> keyOf, Function<StoredRow, V> value) {
            return new StateTable<>(this, value.andThen(read -> Map.entry(keyOf.apply(read), read)));
        }
    }
}
