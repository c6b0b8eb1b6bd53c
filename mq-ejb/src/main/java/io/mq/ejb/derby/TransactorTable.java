package io.mq.ejb.derby;

import io.mq.core.command.TransactionStatus;
import io.mq.core.state.TransactorState;
import io.mq.core.state.Transactors;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores each transactor's last sequence number and its outcome. */
final class TransactorTable extends CheckpointTable<Long, TransactorState> {

    TransactorTable() {
        super(
                Transactors.LAST,
                Schema.TRANSACTIONS,
                "transactor",
                List.of("sequence_no", "status", "last_used", "owner_hash"),
                List.of("id"));
    }

    @Override
    void putValue(Parameters parameters, TransactorState last) throws SQLException {
        parameters
                .add(last.sequence())
                .add(last.status().name())
                .add(last.lastUsedMillis())
                .add(last.ownerHash());
    }

    @Override
    void putKey(Parameters parameters, Long id) throws SQLException {
        parameters.add(id);
    }

    @Override
    Map.Entry<Long, TransactorState> read(Columns columns) throws SQLException {
        TransactorState last = new TransactorState(
                columns.nextLong(),
                TransactionStatus.valueOf(columns.nextText()),
                columns.nextLong(),
                columns.nextLong());
        return Map.entry(columns.nextLong(), last);
    }
}
