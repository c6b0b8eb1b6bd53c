package io.mq.batch;

/**
 * An upper bound of the timestamps in a batch, relative to its append time. It lets a search by create time skip a
 * batch after reading only the header, where it occupies the field {@code leader_epoch}.
 *
 * <table>
 * <caption>The field</caption>
 * <tr><th>bits</th><th>content</th></tr>
 * <tr><td>0</td><td>{@code declaresNoTtl}; set only in the journal</td></tr>
 * <tr><td>1</td><td>{@code isOnEveryRecord}</td></tr>
 * <tr><td>2 to 31</td><td>{@code seconds}, signed</td></tr>
 * </table>
 *
 * <p>A batch without create times stores 0, as all batches did up to release 0.4. Until such a batch is stamped, it
 * declares that it has no TTL with {@link #NO_TTL} instead of bit 0.
 *
 * @param seconds the time from the append time to the bound, rounded up. Invariant: not negative unless
 *     {@code isOnEveryRecord}, because the append time is the timestamp of a record without a create time
 * @param isOnEveryRecord whether every record has a create time
 * @param declaresNoTtl whether no record has a time to live. That declaration shares the field until the batch is
 *     stamped
 */
record TimeBound(int seconds, boolean isOnEveryRecord, boolean declaresNoTtl) {

    /**
     * A producer puts this value in the field to declare that no record in the batch has a time to live. The server
     * ignores any other value from a producer.
     */
    static final int NO_TTL = 'N' | 'T' << 8 | 'T' << 16 | 'L' << 24;

    static final int UNIT_MILLIS = 1000;

    /** Stands for any time more than 8 years ahead. It is low enough that no bound is encoded as {@link #NO_TTL}. */
    private static final int UNBOUNDED = 1 << 28;

    /** The lowest value that fits, 17 years back. It is also an upper bound of earlier times. */
    private static final int SECONDS_MIN = -(1 << 29);

    static TimeBound decode(int field) {
        return field == NO_TTL
                ? new TimeBound(0, false, true)
                : new TimeBound(field >> 2, (field & 2) != 0, (field & 1) != 0);
    }

    int encode() {
        if (isAppendTime()) {
            return declaresNoTtl ? NO_TTL : 0;
        }
        return seconds << 2 | (isOnEveryRecord ? 2 : 0) | (declaresNoTtl ? 1 : 0);
    }

    boolean isAppendTime() {
        return seconds == 0 && !isOnEveryRecord;
    }

    long millis(long appendTimeMillis) {
        return seconds >= UNBOUNDED ? Long.MAX_VALUE : appendTimeMillis + (long) seconds * UNIT_MILLIS;
    }

    TimeBound declaringNoTtl(boolean isDeclared) {
        return new TimeBound(seconds, isOnEveryRecord, isDeclared);
    }

    /** Returns the bound for a batch whose append time changes. */
    TimeBound rebased(long oldAppendTimeMillis, long newAppendTimeMillis) {
        if (isAppendTime()) {
            return this;
        }
        long roundedUp = -Math.floorDiv(newAppendTimeMillis - millis(oldAppendTimeMillis), UNIT_MILLIS);
        long clamped = Math.max(isOnEveryRecord ? SECONDS_MIN : 0, Math.min(UNBOUNDED, roundedUp));
        return new TimeBound((int) clamped, isOnEveryRecord, declaresNoTtl);
    }
}
