package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Advances a log's start offset, but not past any group's offset, which a seek may just have moved back. If the start
 * then lies in the active segment, a new segment begins, so that a queue that is never empty also frees its disk.
 * Returns the new start offset.
 */
public record DeleteSettledCommand(PartitionId partition, long logStart) implements PackedCommand<Long> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_SETTLED;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).add(logStart);
    }

    static DeleteSettledCommand unpack(Unpacker in) {
        return new DeleteSettledCommand(in.nextPartition(), in.nextLong());
    }
}
