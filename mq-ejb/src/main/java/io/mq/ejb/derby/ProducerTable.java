package io.mq.ejb.derby;

import io.mq.core.state.ProducerState;
import io.mq.core.state.ProducerStates;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores each idempotent producer's epoch and time of last use. */
final class ProducerTable extends CheckpointTable<Long, ProducerState> {

    ProducerTable() {
        super(ProducerStates.PRODUCERS, "producer", List.of("epoch", "last_used_ms"), List.of("producer_id"));
    }

    @Override
    void putValue(Parameters parameters, ProducerState producer) throws SQLException {
        parameters.add(producer.epoch()).add(producer.lastUsedMillis());
    }

    @Override
    void putKey(Parameters parameters, Long id) throws SQLException {
        parameters.add((long) id);
    }

    @Override
    Map.Entry<Long, ProducerState> read(Columns columns) throws SQLException {
        int epoch = columns.nextInt();
        long lastUsedMillis = columns.nextLong();
        long id = columns.nextLong();
        return Map.entry(id, new ProducerState(id, epoch, lastUsedMillis));
    }
}
