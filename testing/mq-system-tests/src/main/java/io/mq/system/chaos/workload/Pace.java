package io.mq.system.chaos.workload;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A producer's rate limit.
 *
 * @param burst the number of messages between two pauses
 * @param rest the length of a pause
 */
public record Pace(int burst, Duration rest) {

    /** No rate limit. */
    public static final Pace UNLIMITED = new Pace(1, Duration.ZERO);

    /** Pauses if this message starts a new burst. */
    public void await(long sequence) {
        if (sequence % burst == 0 && !rest.isZero()) {
            LockSupport.parkNanos(rest.toNanos());
        }
    }
}
