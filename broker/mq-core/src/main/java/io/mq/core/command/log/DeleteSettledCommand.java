package io.mq.core.command.log;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Advances a log's start offset, but not past any group's offset, which a seek may just have moved back. If the start
 * then lies in the active segment, a new segment begins, so that a queue that is never empty also frees its disk.
 * Returns the new start offset.
 */
public record DeleteSettledCommand(PartitionId partition, long logStart) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_SETTLED;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).add(logStart);
    }

    public static DeleteSettledCommand unpack(Unpacker in) {
        return new DeleteSettledCommand(in.nextPartition(), in.nextLong());
    }
}
