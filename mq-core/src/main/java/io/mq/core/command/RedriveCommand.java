package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.Optional;

/**
 * Steers the job that hands a queue its dead and parked messages again; answers how many it has left.
 *
 * @param offsets that are selected; empty for all
 * @param perSecond of the whole job, which its partitions share by how many messages each has
 * @param jobMessages how many the job has left in all partitions, with those that are selected here
 */
public record RedriveCommand(
        QueueId queue, long now, Step step, Optional<List<Long>> offsets, int perSecond, int jobMessages)
        implements PackedCommand<Integer> {

    /** Stored by position. */
    public enum Step {
        START,
        /** Selects more for a job that goes on in some partition. */
        ADD,
        STOP,
        RESUME,
        CANCEL
    }

    @Override
    public CommandType type() {
        return CommandType.REDRIVE;
    }

    @Override
    public void pack(Packer out) {
        out.add(queue)
                .add(now)
                .add(step)
                .addOptional(offsets, some -> out.addAll(some, out::add))
                .add(perSecond)
                .add(jobMessages);
    }

    static RedriveCommand unpack(Unpacker in) {
        return new RedriveCommand(
                in.nextQueue(),
                in.nextLong(),
                in.nextOf(Step.values()),
                in.nextOptional(() -> in.nextList(in::nextLong)),
                in.nextInt(),
                in.nextInt());
    }
}
