package io.mq.core.command.transaction;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.OptionalLong;

/**
 * Commits a transaction in its coordinator shard: checks all parts, and then applies all. If the header lists
 * participants, a row keeps the decision until a {@link ForgetTransactionCommand} removes it.
 *
 * <p>A sequence number that is not higher than the transactor's last one is a duplicate, and changes nothing. If a
 * check fails, no part is applied, the number is recorded as rolled back, and the result holds the refusal. The command
 * itself is rejected only with a retryable error about encryption, which does not use up the number.
 */
public record TransactCommand(TransactionHeader header, long now, TransactionParts parts)
        implements Command<TransactionResult> {

    @Override
    public CommandType type() {
        return CommandType.TRANSACT;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                parts.carriedBatches(),
                parts.metadataCost(header),
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        header.pack(out);
        parts.pack(out.add(now));
    }

    public static TransactCommand unpack(Unpacker in) {
        return new TransactCommand(TransactionHeader.unpack(in), in.nextLong(), TransactionParts.unpack(in));
    }
}
