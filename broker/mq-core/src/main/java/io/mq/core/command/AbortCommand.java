package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Returns the status of a transactor's sequence number. If the shard has not seen the number, fences it: the status is
 * then {@code ROLLED_BACK}, and a transaction that arrives with this number later does nothing. A prepared transaction
 * stays prepared.
 *
 * @param owner the user against whose limit a new transactor counts
 */
public record AbortCommand(long transactor, long sequence, String owner, long now)
        implements PackedCommand<TransactionStatus> {

    public AbortCommand {
        owner = Packer.asStored(owner);
    }

    @Override
    public CommandType type() {
        return CommandType.ABORT;
    }

    @Override
    public void pack(Packer out) {
        out.add(transactor).add(sequence).add(owner).add(now);
    }

    static AbortCommand unpack(Unpacker in) {
        return new AbortCommand(in.nextLong(), in.nextLong(), in.nextText(), in.nextLong());
    }
}
