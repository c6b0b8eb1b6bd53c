package io.mq.core.command.queue;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import java.util.List;

/**
 * Adds urgent messages to a queue before it has read up to them. Returns false and changes nothing if a seek may have
 * put unread messages with the same keys before them.
 *
 * @param from the offset from which the proposer has looked for such messages
 * @param predecessors for each key, the last earlier message that had been admitted early, if any
 * @param arrivals in offset order. Those that the queue has already read are ignored.
 */
public record AdmitEarlyCommand(QueueId queue, long now, long from, List<Long> predecessors, List<Arrival> arrivals)
        implements Command<Boolean> {
    @Override
    public CommandType type() {
        return CommandType.ADMIT_EARLY;
    }

    @Override
    public CommandTraits traits() {
        return LeaseCommand.traitsOfAdmitting(arrivals);
    }

    @Override
    public void pack(Packer out) {
        out.add(queue).add(now).add(from).addAll(predecessors, offset -> out.add(offset));
        out.addAll(arrivals, arrival -> arrival.pack(out));
    }

    public static AdmitEarlyCommand unpack(Unpacker in) {
        return new AdmitEarlyCommand(
                in.nextQueue(),
                in.nextLong(),
                in.nextLong(),
                in.nextList(in::nextLong),
                in.nextList(() -> Arrival.unpack(in)));
    }
}
