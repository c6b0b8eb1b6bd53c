package io.mq.core.command.queue;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.message.Packer;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.Optional;

/**
 * Adds messages to a queue before it has read up to them. Returns false and changes nothing if a seek may have
 * put unread messages with the same keys before them.
 *
 * @param from the offset from which the proposer has looked for such messages
 * @param predecessors messages that had been admitted early, and that a seek would have made unread
 * @param arrivals in offset order. Those that the queue has already read are ignored.
 * @param bypass present if the messages pass busy keys
 */
public record AdmitEarlyCommand(
        QueueId queue, long now, long from, List<Long> predecessors, List<Arrival> arrivals, Optional<Bypass> bypass)
        implements Command<Boolean> {
    /**
     * @param skipped the queue's total of skipped messages. A seek raises it, and so shows even if another node has
     *     admitted the predecessors again. Cancellations do not count, because a stream of them would stop every bypass.
     * @param filtered the offsets that the group's filter drops
     */
    public record Bypass(long skipped, List<Long> filtered) {}

    public AdmitEarlyCommand(QueueId queue, long now, long from, List<Long> predecessors, List<Arrival> arrivals) {
        this(queue, now, from, predecessors, arrivals, Optional.empty());
    }

    public AdmitEarlyCommand with(Bypass part) {
        return new AdmitEarlyCommand(queue, now, from, predecessors, arrivals, Optional.of(part));
    }

    @Override
    public CommandType type() {
        return bypass.isPresent() ? CommandType.BYPASS_KEYS : CommandType.ADMIT_EARLY;
    }

    @Override
    public CommandTraits traits() {
        return LeaseCommand.traitsOfAdmitting(arrivals);
    }

    @Override
    public void pack(Packer out) {
        out.add(queue).add(now).add(from).addAll(predecessors, offset -> out.add(offset));
        out.addAll(arrivals, arrival -> arrival.pack(out));
        bypass.ifPresent(part -> out.add(part.skipped).addAll(part.filtered, offset -> out.add(offset)));
    }

    public static AdmitEarlyCommand unpackWithBypass(Unpacker in) {
        return unpack(in).with(new Bypass(in.nextLong(), in.nextList(in::nextLong)));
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
