package io.mq.client.internal.connection;

import java.time.Duration;

/**
 * Detects pauses of the event loop, such as SIGSTOP or a long garbage collection, during which responses age in the
 * socket. Confined to the event loop.
 */
public final class Pauses {

    static final Duration TICK = Duration.ofMillis(250);

    private static final long PAUSE_NANOS_MIN = TICK.multipliedBy(4).toNanos();

    /** Reading what has waited can take several round trips, because of flow control. */
    private static final int CATCH_UP_TICKS = 4;

    private long tickedNanos;
    private long pausedNanos;
    private int ticksUntilCaughtUp;

    Pauses(long nowNanos) {
        tickedNanos = nowNanos;
    }

    void tick(long nowNanos) {
        if (isTickOverdue(nowNanos)) {
            pausedNanos = tickedNanos;
            ticksUntilCaughtUp = CATCH_UP_TICKS;
        } else if (ticksUntilCaughtUp > 0) {
            ticksUntilCaughtUp--;
        }
        tickedNanos = nowNanos;
    }

    /** Returns for how long a response that is read now may have waited, which is 0 unless there was a pause. */
    public long waitedNanos(long nowNanos) {
        if (ticksUntilCaughtUp > 0) {
            return nowNanos - pausedNanos;
        }
        return isTickOverdue(nowNanos) ? nowNanos - tickedNanos : 0;
    }

    private boolean isTickOverdue(long nowNanos) {
        return nowNanos - tickedNanos > PAUSE_NANOS_MIN;
    }
}
