package io.mq.core.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of transactions, by id. */
final class TransactionRows extends StateTable<String, TransactionRow> {

    TransactionRows() {
        super("transaction_row", 10);
    }

    @Override
    void write(DataOutput out, String id, TransactionRow row) throws IOException {
        writeBytes(out, row.toBytes());
    }

    @Override
    Map.Entry<String, TransactionRow> read(DataInput in, int version) throws IOException {
        TransactionRow row = TransactionRow.fromBytes(readBytes(in));
        return Map.entry(row.id(), row);
    }
}
