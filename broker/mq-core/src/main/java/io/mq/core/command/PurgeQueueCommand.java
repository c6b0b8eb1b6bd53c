package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;

/**
 * Skips a queue's unsettled messages before an offset. Unlike a {@link SeekCommand}, it leaves later messages as they
 * are, so none is delivered again. Returns the number of messages skipped.
 */
public record PurgeQueueCommand(QueueId queue, long before, long now) implements PackedCommand<Long> {

    @Override
    public CommandType type() {
        return CommandType.PURGE_QUEUE;
    }

    @Override
    public void pack(Packer out) {
        out.add(queue).add(before).add(now);
    }

    static PurgeQueueCommand unpack(Unpacker in) {
        return new PurgeQueueCommand(in.nextQueue(), in.nextLong(), in.nextLong());
    }
}
