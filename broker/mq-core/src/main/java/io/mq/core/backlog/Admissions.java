package io.mq.core.backlog;

import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.AdmitEarlyCommand.Bypass;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.message.DeliveryState;
import java.util.List;

/**
 * Adds the messages that commands have read from the log to a backlog. Commands may overlap, and each message is added
 * once. The caller must hold the backlog's lock.
 */
final class Admissions {
    private final Slots slots;
    private final KeyOrder order;
    private final ReadPosition position;
    private final History history;

    Admissions(Slots slots, KeyOrder order, ReadPosition position, History history) {
        this.slots = slots;
        this.order = order;
        this.position = position;
        this.history = history;
    }

    void admit(Admission admission, long now) {
        long next = position.next();
        if (admission.from() > next) {
            // Ignore these messages, because a seek has rewound the queue since they were read from the log. Adding
            // them would skip the offsets from next up to admission.from().
            return;
        }
        boolean isReread =
                admission.from() < next && UnreadableRanges.tryRemove(slots, admission.from(), admission.to());
        long cursor = isReread ? admission.from() : next;
        slots.setEarlyFrom(Math.max(next, admission.to()));
        for (Arrival arrival : admission.arrivals()) {
            if (arrival.end() <= cursor) {
                continue;
            }
            position.passOver(cursor, arrival.offset(), DeliveryState.FILTERED);
            if (arrival.isUnreadable()) {
                // Another command may have added the start of the range.
                long from = Math.max(cursor, arrival.offset());
                position.forEachGap(
                        from,
                        arrival.end(),
                        (start, end) ->
                                UnreadableRanges.add(slots, Arrival.unreadable(start, end, arrival.appendedAt()), now));
            } else if (!position.isEarly(arrival.offset())) {
                add(arrival, !isReread);
            }
            cursor = arrival.end();
        }
        position.passOver(cursor, admission.to(), DeliveryState.FILTERED);
        position.readUpTo(Math.max(cursor, admission.to()));
    }

    /** Returns false if a seek has outdated the command. */
    boolean admitEarly(AdmitEarlyCommand command) {
        if (command.from() > position.next()
                || !command.predecessors().stream().allMatch(position::hasRead)
                || command.bypass()
                        .filter(bypass -> bypass.skipped() != history.revision())
                        .isPresent()) {
            return false;
        }
        for (Arrival arrival : command.arrivals()) {
            if (!position.hasRead(arrival.offset())) {
                position.readEarly(arrival.offset());
                add(arrival, false);
            }
        }
        command.bypass().ifPresent(bypass -> passFiltered(bypass, command.arrivals()));
        position.advancePastEarly();
        return true;
    }

    private void passFiltered(Bypass bypass, List<Arrival> arrivals) {
        for (long offset : bypass.filtered()) {
            if (!position.hasRead(offset)) {
                position.passOverEarly(offset, DeliveryState.FILTERED);
            }
        }
        position.compact(bypass.filtered().stream().mapToLong(Long::longValue));
        position.compact(arrivals.stream().mapToLong(Arrival::offset));
    }

    void add(Arrival arrival, boolean isInOrder) {
        Slot slot = new Slot(arrival.offset(), arrival.key(), arrival.appendedAt(), arrival.bytes());
        // Selectors examine messages in offset order, and out of order only those that were parked.
        slot.status = isInOrder ? Status.BLOCKED : Status.PARKED;
        order.add(slot, attributesOf(arrival));
    }

    static MessageAttributes attributesOf(Arrival arrival) {
        return arrival.ttlMillis() == 0
                ? MessageAttributes.NONE
                : MessageAttributes.expiring(arrival.appendedAt() + arrival.ttlMillis());
    }
}
