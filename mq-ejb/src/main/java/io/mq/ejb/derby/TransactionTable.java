package io.mq.ejb.derby;

import io.mq.core.state.TransactionRow;
import io.mq.core.state.Transactions;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores the transactions that were unfinished at the checkpoint. */
final class TransactionTable extends CheckpointTable<String, TransactionRow> {

    TransactionTable() {
        super(
                Transactions.ROWS,
                Schema.TRANSACTIONS,
                "transaction_row",
                List.of("content", "plain_bytes"),
                List.of("id"));
    }

    @Override
    boolean hasStreams() {
        return true;
    }

    @Override
    void putValue(Parameters parameters, TransactionRow row) throws SQLException {
        parameters.addStreamed(row.toBytes()).add(row.parts().plainBytes());
    }

    @Override
    void putKey(Parameters parameters, String id) throws SQLException {
        parameters.add(id);
    }

    @Override
    Map.Entry<String, TransactionRow> read(Columns columns) throws SQLException {
        TransactionRow row = TransactionRow.fromBytes(columns.nextBytes());
        return Map.entry(row.id(), row);
    }
}
