package io.mq.core.state.schedule;

import java.time.Duration;

/**
 * The due times that a schedule may still publish: those after {@code through}, and those strictly inside one earlier
 * gap. The set only shrinks, so no due time is published twice.
 *
 * <p>The gap is a recent long step of the cursor. If the clock jumps a year ahead and is then corrected, the schedule
 * continues in the gap instead of waiting for a year.
 */
public record OccurrenceCursor(long through, long gapFrom, long gapTo) {

    /** How long the time before a schedule's creation stays open, in case the clock was ahead then. */
    private static final long FIRST_GAP_KEPT_MILLIS = Duration.ofDays(1).toMillis();

    static OccurrenceCursor startingAt(long now) {
        return new OccurrenceCursor(now, 0, now);
    }

    public boolean allows(long dueAt) {
        return dueAt > through || (gapFrom < dueAt && dueAt < gapTo);
    }

    OccurrenceCursor advanceTo(long time) {
        if (time <= through) {
            return allows(time) ? new OccurrenceCursor(through, time, gapTo) : this;
        }
        // A gap is kept for as long again as it lasted, so that the ordinary steps of a wrong clock do not replace it.
        long keptMillis = gapFrom == 0 ? FIRST_GAP_KEPT_MILLIS : gapTo - gapFrom;
        return time - gapTo < keptMillis
                ? new OccurrenceCursor(time, gapFrom, gapTo)
                : new OccurrenceCursor(time, through, time);
    }
}
