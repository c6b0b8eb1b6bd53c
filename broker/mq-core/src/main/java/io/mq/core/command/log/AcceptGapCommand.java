package io.mq.core.command.log;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Lets readers of a compacted partition pass the lost offsets that begin at {@code start}. Returns false if there is no
 * such gap, or if the partition is not compacted.
 */
public record AcceptGapCommand(PartitionId partition, long start) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.ACCEPT_GAP;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).add(start);
    }

    public static AcceptGapCommand unpack(Unpacker in) {
        return new AcceptGapCommand(in.nextPartition(), in.nextLong());
    }
}
