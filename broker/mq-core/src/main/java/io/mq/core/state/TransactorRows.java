package io.mq.core.state;

import io.mq.core.command.TransactionStatus;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of transactors, by id. */
final class TransactorRows extends StateTable<Long, TransactorState> {

    TransactorRows() {
        super("transactor", 10);
    }

    @Override
    void write(DataOutput out, Long id, TransactorState last) throws IOException {
        out.writeLong(id);
        out.writeLong(last.sequence());
        out.writeUTF(last.status().name());
        out.writeLong(last.lastUsedMillis());
        out.writeLong(last.ownerHash());
    }

    @Override
    Map.Entry<Long, TransactorState> read(DataInput in, int version) throws IOException {
        return Map.entry(
                in.readLong(),
                new TransactorState(
                        in.readLong(), TransactionStatus.valueOf(in.readUTF()), in.readLong(), in.readLong()));
    }
}
