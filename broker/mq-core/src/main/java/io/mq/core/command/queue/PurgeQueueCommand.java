package io.mq.core.command.queue;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;

/**
 * Skips a queue's unsettled messages before an offset. Unlike a {@link SeekCommand}, it leaves later messages as they
 * are, so none is delivered again. Returns the number of messages skipped.
 */
public record PurgeQueueCommand(QueueId queue, long before, long now) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.PURGE_QUEUE;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(queue).add(before).add(now);
    }

    public static PurgeQueueCommand unpack(Unpacker in) {
        return new PurgeQueueCommand(in.nextQueue(), in.nextLong(), in.nextLong());
    }
}
