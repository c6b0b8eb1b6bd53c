package io.mq.core.command.transaction;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.OptionalLong;

/**
 * Checks all parts of a transaction, and keeps them in a row until a {@link DecideCommand}. Meanwhile the acknowledged
 * messages are held, and partitions with prepared offsets cannot be reassigned. Duplicates and failed checks are
 * handled as for a {@link TransactCommand}. The coordinator also refuses an XA id that another of its rows has.
 *
 * <p>A participant recognizes a duplicate only while it has the row. So after an unknown outcome, never submit a
 * participant's command again with the same id: the first copy could arrive after the second one was committed.
 */
public record PrepareCommand(TransactionHeader header, long now, TransactionParts parts)
        implements Command<TransactionResult> {

    @Override
    public CommandType type() {
        return CommandType.PREPARE;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                parts.carriedBatches(),
                parts.metadataCost(header),
                costs -> parts.heapBytes(header),
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        header.pack(out);
        parts.pack(out.add(now));
    }

    public static PrepareCommand unpack(Unpacker in) {
        return new PrepareCommand(TransactionHeader.unpack(in), in.nextLong(), TransactionParts.unpack(in));
    }
}
