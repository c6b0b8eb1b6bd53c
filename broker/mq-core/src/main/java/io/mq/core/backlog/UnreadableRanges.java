package io.mq.core.backlog;

import io.mq.core.command.queue.LeaseCommand.Arrival;
import java.util.Optional;

/**
 * Maintains the slots for messages that were unreadable when the queue reached them. One parked slot without a key
 * stands for a whole range of offsets, so a lost segment costs as much memory as one message. A range is never leased:
 * an admission replaces it once it is readable.
 */
final class UnreadableRanges {
    private static final MessageAttributes DAMAGED =
            MessageAttributes.NONE.failed(Optional.empty(), Item.DAMAGED_REASON);

    private UnreadableRanges() {}

    /** Adds a range, and merges it with one that ends where it starts. */
    static void add(Slots slots, Arrival range, long now) {
        Slot before = slots.covering(range.offset() - 1);
        if (before != null && before.isRange() && range.end() - before.offset <= Integer.MAX_VALUE) {
            slots.remove(before);
            insert(slots, before.offset, range.end(), range.appendedAt(), before.time);
        } else {
            insert(slots, range.offset(), range.end(), range.appendedAt(), now);
        }
    }

    /** Splits the range that contains an offset, so that every slot is entirely on one side of that offset. */
    static void splitAt(Slots slots, long offset) {
        Slot range = slots.covering(offset);
        if (range != null && range.offset < offset) {
            slots.remove(range);
            insert(slots, range.offset, offset, range.appendedAt, range.time);
            insert(slots, offset, range.end(), range.appendedAt, range.time);
        }
    }

    /** Removes offsets if they are all part of one range. */
    static boolean tryRemove(Slots slots, long fromInclusive, long toExclusive) {
        Optional<Slot> part = isolate(slots, fromInclusive, toExclusive);
        part.ifPresent(slots::remove);
        return part.isPresent();
    }

    /** Gives offsets a slot of their own if they are all part of one range, and returns that slot. */
    static Optional<Slot> isolate(Slots slots, long fromInclusive, long toExclusive) {
        Slot range = fromInclusive < toExclusive ? slots.covering(fromInclusive) : null;
        if (range == null || !range.isRange() || range.end() < toExclusive) {
            return Optional.empty();
        }
        splitAt(slots, fromInclusive);
        splitAt(slots, toExclusive);
        return Optional.of(slots.find(fromInclusive));
    }

    private static void insert(Slots slots, long offset, long end, long appendedAt, long parkedAt) {
        Slot range = new Slot(offset, Slot.NO_KEY, appendedAt, Math.toIntExact(offset - end));
        range.status = Status.PARKED;
        range.time = parkedAt;
        slots.add(range, DAMAGED);
    }
}
