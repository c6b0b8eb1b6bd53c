package io.mq.core.command.log;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Allows every replica to compact a partition before an offset, and closes the active segment if it has such records.
 * Returns the partition's compaction limit, which never falls.
 */
public record AllowCompactionCommand(PartitionId partition, long before) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.ALLOW_COMPACTION;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).add(before);
    }

    public static AllowCompactionCommand unpack(Unpacker in) {
        return new AllowCompactionCommand(in.nextPartition(), in.nextLong());
    }
}
