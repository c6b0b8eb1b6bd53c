package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Commits a transaction in its coordinator shard: checks all parts, and then applies all. If the header lists
 * participants, a row keeps the decision until a {@link ForgetTransactionCommand} removes it.
 *
 * <p>A sequence number that is not higher than the transactor's last one is a duplicate, and changes nothing. If a
 * check fails, no part is applied, the number is recorded as rolled back, and the result holds the refusal. The command
 * itself is rejected only with a retryable error about encryption, which does not use up the number.
 */
public record TransactCommand(TransactionHeader header, long now, TransactionParts parts)
        implements PackedCommand<TransactionResult> {

    @Override
    public CommandType type() {
        return CommandType.TRANSACT;
    }

    @Override
    public void pack(Packer out) {
        header.pack(out);
        parts.pack(out.add(now));
    }

    static TransactCommand unpack(Unpacker in) {
        return new TransactCommand(TransactionHeader.unpack(in), in.nextLong(), TransactionParts.unpack(in));
    }
}
