package io.mq.core.broker.maintenance;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * Detects forward jumps of the wall clock by comparing it with the monotonic clock. After such a jump, recently active
 * producers would wrongly appear idle.
 *
 * <p>Not thread-safe. {@link #hasJumpedWithin} must be called regularly.
 */
final class ClockJumpDetector {

    /**
     * The threshold for a clock jump. Between two checks, the wall clock may advance this much further than the
     * monotonic clock. Normal clock adjustments stay below this threshold, even over a whole day.
     */
    private static final Duration CORRECTION_MAX = Duration.ofMinutes(1);

    private final InstantSource clock;
    private final LongSupplier nanoClock;

    private Instant seen;
    private long seenNanos;
    private boolean hasJumped;
    private long jumpedNanos;

    /** @param nanoClock a monotonic clock */
    ClockJumpDetector(InstantSource clock, LongSupplier nanoClock) {
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.seen = clock.instant();
        this.seenNanos = nanoClock.getAsLong();
    }

    /** Returns whether the wall clock jumped forward less than the given duration ago. */
    boolean hasJumpedWithin(Duration last) {
        Instant now = clock.instant();
        long nanos = nanoClock.getAsLong();
        Duration gained = Duration.between(seen, now).minusNanos(nanos - seenNanos);
        if (gained.compareTo(CORRECTION_MAX) > 0) {
            hasJumped = true;
            jumpedNanos = nanos;
        }
        seen = now;
        seenNanos = nanos;
        return hasJumped && nanos - jumpedNanos < last.toNanos();
    }
}
