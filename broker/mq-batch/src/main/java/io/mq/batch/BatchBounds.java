package io.mq.batch;

/**
 * Upper bounds of the timestamps and the priorities in a batch. They let a search skip a batch after reading only the
 * header, where they occupy the field {@code leader_epoch}.
 *
 * <table>
 * <caption>The field</caption>
 * <tr><th>bits</th><th>content</th></tr>
 * <tr><td>0</td><td>{@code declaresNoTtl}; set only in the journal</td></tr>
 * <tr><td>1</td><td>{@code isOnEveryRecord}</td></tr>
 * <tr><td>2 to 31</td><td>{@code seconds}, signed</td></tr>
 * </table>
 *
 * <p>If the highest priority is not the default, bits 29 to 31 hold {@link #PRIORITY_MARK}, bits 25 to 28 hold that
 * priority, and {@code seconds} has only bits 2 to 24.
 *
 * <p>A batch without create times and priorities stores 0, as all batches did up to release 0.4. Until such a batch is stamped, it
 * declares that it has no TTL with {@link #NO_TTL} instead of bit 0.
 *
 * @param seconds the time from the append time to the bound, rounded up. Invariant: not negative unless
 *     {@code isOnEveryRecord}, because the append time is the timestamp of a record without a create time
 * @param isOnEveryRecord whether every record has a create time
 * @param declaresNoTtl whether no record has a time to live. That declaration shares the field until the batch is
 *     stamped
 */
record BatchBounds(int seconds, boolean isOnEveryRecord, boolean declaresNoTtl, int priorityMax) {

    /**
     * A producer puts this value in the field to declare that no record in the batch has a time to live or a priority.
     * The server ignores any other value from a producer.
     */
    static final int NO_TTL = 'N' | 'T' << 8 | 'T' << 16 | 'L' << 24;

    static final int UNIT_MILLIS = 1000;

    /** Stands for any time more than 8 years ahead. It is low enough that no bound is encoded as {@link #NO_TTL}. */
    private static final int UNBOUNDED = 1 << 28;

    /** The lowest value that fits, 17 years back. It is also an upper bound of earlier times. */
    private static final int SECONDS_MIN = -(1 << 29);

    /** No value of {@code seconds} sets the top three bits like this, and neither does {@link #NO_TTL}. */
    private static final int PRIORITY_MARK = 0b011;

    /** Takes the place of {@link #UNBOUNDED} beside a priority, from 48 days ahead. */
    private static final int NARROW_UNBOUNDED = (1 << 22) - 1;

    static BatchBounds decode(int field) {
        if (field >>> 29 == PRIORITY_MARK) {
            int narrow = field << 7 >> 9;
            return new BatchBounds(
                    narrow == NARROW_UNBOUNDED ? UNBOUNDED : narrow,
                    (field & 2) != 0,
                    (field & 1) != 0,
                    field >> 25 & 0xF);
        }
        return field == NO_TTL
                ? new BatchBounds(0, false, true, Priority.DEFAULT)
                : new BatchBounds(field >> 2, (field & 2) != 0, (field & 1) != 0, Priority.DEFAULT);
    }

    int encode() {
        int flags = (isOnEveryRecord ? 2 : 0) | (declaresNoTtl ? 1 : 0);
        if (priorityMax != Priority.DEFAULT) {
            int narrow = Math.clamp(seconds, -NARROW_UNBOUNDED, NARROW_UNBOUNDED);
            return PRIORITY_MARK << 29 | priorityMax << 25 | narrow << 9 >>> 7 | flags;
        }
        if (isAppendTime()) {
            return declaresNoTtl ? NO_TTL : 0;
        }
        return seconds << 2 | flags;
    }

    boolean isAppendTime() {
        return seconds == 0 && !isOnEveryRecord;
    }

    long millis(long appendTimeMillis) {
        return seconds >= UNBOUNDED ? Long.MAX_VALUE : appendTimeMillis + (long) seconds * UNIT_MILLIS;
    }

    BatchBounds declaringNoTtl(boolean isDeclared) {
        return new BatchBounds(seconds, isOnEveryRecord, isDeclared, priorityMax);
    }

    BatchBounds withPriorityMax(int priority) {
        return new BatchBounds(seconds, isOnEveryRecord, declaresNoTtl, priority);
    }

    /** Returns the bound for a batch whose append time changes. */
    BatchBounds rebased(long oldAppendTimeMillis, long newAppendTimeMillis) {
        if (isAppendTime()) {
            return this;
        }
        long roundedUp = -Math.floorDiv(newAppendTimeMillis - millis(oldAppendTimeMillis), UNIT_MILLIS);
        long clamped = Math.max(isOnEveryRecord ? SECONDS_MIN : 0, Math.min(UNBOUNDED, roundedUp));
        return new BatchBounds((int) clamped, isOnEveryRecord, declaresNoTtl, priorityMax);
    }
}
