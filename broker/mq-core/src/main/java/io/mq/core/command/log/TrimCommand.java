package io.mq.core.command.log;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Deletes a partition's messages before an offset. Unlike {@link AdvanceLogStartCommand}, it also drops the messages
 * that the partition's queue groups hold. Returns the new start offset, which is lower than requested only if a
 * redriven message still needs a dead letter in this partition.
 *
 * @param before the first offset to keep; may be below the start offset, where queue groups have kept messages
 */
public record TrimCommand(PartitionId partition, long before, long now) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.TRIM;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).add(before).add(now);
    }

    public static TrimCommand unpack(Unpacker in) {
        return new TrimCommand(in.nextPartition(), in.nextLong(), in.nextLong());
    }
}
