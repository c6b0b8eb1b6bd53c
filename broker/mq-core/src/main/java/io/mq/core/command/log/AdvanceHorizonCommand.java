package io.mq.core.command.log;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Starts or ends the wait after which a partition's tombstones may be removed. Returns the tombstone horizon.
 *
 * @param cleanPoint the lowest clean point of all replicas, as they have just reported it
 */
public record AdvanceHorizonCommand(PartitionId partition, long cleanPoint, long now) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.ADVANCE_HORIZON;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).add(cleanPoint).add(now);
    }

    public static AdvanceHorizonCommand unpack(Unpacker in) {
        return new AdvanceHorizonCommand(in.nextPartition(), in.nextLong(), in.nextLong());
    }
}
