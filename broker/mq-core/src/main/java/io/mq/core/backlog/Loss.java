package io.mq.core.backlog;

import java.util.stream.Stream;

/**
 * The messages that a group loses in a purge.
 *
 * @param unread those not yet committed or settled, including the leased, delayed and parked ones
 * @param leased those that a worker or a prepared transaction holds
 * @param dead the dead messages that can no longer be redriven
 */
public record Loss(long unread, long leased, long delayed, long parked, long dead) {

    public static final Loss NONE = ofUnread(0, 0);

    public static Loss ofUnread(long fromInclusive, long toExclusive) {
        return new Loss(Math.max(0, toExclusive - fromInclusive), 0, 0, 0, 0);
    }

    /** @param before the offset at which an unreadable range stops counting */
    static Loss of(Stream<Slot> slots, long before) {
        return slots.map(slot -> of(slot, before)).reduce(NONE, Loss::plus);
    }

    private static Loss of(Slot slot, long before) {
        long count = Math.min(slot.span(), before - slot.offset);
        return switch (slot.status) {
            case READY, BLOCKED -> new Loss(1, 0, 0, 0, 0);
            case LEASED, PREPARED -> new Loss(1, 1, 0, 0, 0);
            case DELAYED -> new Loss(1, 0, 1, 0, 0);
            case PARKED -> new Loss(count, 0, 0, count, 0);
            case DEAD_LETTER_PENDING, DEAD_LETTERED -> new Loss(0, 0, 0, 0, 1);
        };
    }

    public Loss plus(Loss other) {
        return new Loss(
                unread + other.unread,
                leased + other.leased,
                delayed + other.delayed,
                parked + other.parked,
                dead + other.dead);
    }

    public long total() {
        return unread + dead;
    }
}
