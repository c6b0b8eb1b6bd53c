package io.mq.ejb.derby;

import io.mq.core.state.StateTable;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Stores one serialized value per topic. The SQL table has the same name as the {@link StateTable}. */
final class TopicBytesTable<V> extends CheckpointTable<Integer, V> {
    private final Function<V, byte[]> writer;
    private final Function<byte[], V> reader;

    TopicBytesTable(
            StateTable<Integer, V> table,
            int since,
            String column,
            Function<V, byte[]> writer,
            Function<byte[], V> reader) {
        super(table, since, table.toString(), List.of(column), List.of("topic_id"));
        this.writer = writer;
        this.reader = reader;
    }

    @Override
    void putValue(Parameters parameters, V value) throws SQLException {
        parameters.add(writer.apply(value));
    }

    @Override
    void putKey(Parameters parameters, Integer topicId) throws SQLException {
        parameters.add((int) topicId);
    }

    @Override
    Map.Entry<Integer, V> read(Columns columns) throws SQLException {
        V value = reader.apply(columns.nextBytes());
        return Map.entry(columns.nextInt(), value);
    }
}
