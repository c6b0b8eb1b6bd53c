package io.mq.system.chaos;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A producer's rate limit.
 *
 * @param burst the number of messages between two pauses
 * @param rest the length of a pause
 */
record Pace(int burst, Duration rest) {

    /** No rate limit. */
    static final Pace UNBOUND = new Pace(1, Duration.ZERO);

    /** Pauses if this message starts a new burst. */
    void await(long sequence) {
        if (sequence % burst == 0 && !rest.isZero()) {
            LockSupport.parkNanos(rest.toNanos());
        }
    }
}
