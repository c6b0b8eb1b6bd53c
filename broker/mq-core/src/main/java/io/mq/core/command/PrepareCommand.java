package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Checks all parts of a transaction, and keeps them in a row until a {@link DecideCommand}. Meanwhile the acknowledged
 * messages are held, and partitions with prepared offsets cannot be reassigned. Duplicates and failed checks are
 * handled as for a {@link TransactCommand}. The coordinator also refuses an XA id that another of its rows has.
 *
 * <p>A participant recognizes a duplicate only while it has the row. So after an unknown outcome, never submit a
 * participant's command again with the same id: the first copy could arrive after the second one was committed.
 */
public record PrepareCommand(TransactionHeader header, long now, TransactionParts parts)
        implements PackedCommand<TransactionResult> {

    @Override
    public CommandType type() {
        return CommandType.PREPARE;
    }

    @Override
    public void pack(Packer out) {
        header.pack(out);
        parts.pack(out.add(now));
    }

    static PrepareCommand unpack(Unpacker in) {
        return new PrepareCommand(TransactionHeader.unpack(in), in.nextLong(), TransactionParts.unpack(in));
    }
}
