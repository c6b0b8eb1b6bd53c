package io.mq.client.internal.support;

import io.mq.client.MqException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter. The base delay doubles with each attempt, up to a maximum. The actual delay is a
 * random value between 50% and 100% of the base delay, so that clients do not all retry at once.
 *
 * <p>Not thread-safe.
 */
public final class Backoff {

    private final long firstNanos;
    private final long maxNanos;
    private final RandomGenerator random;
    private long nextNanos;

    public Backoff(Duration first, Duration max, RandomGenerator random) {
        this.firstNanos = first.toNanos();
        this.maxNanos = max.toNanos();
        this.random = random;
        this.nextNanos = firstNanos;
    }

    public Duration next() {
        long nanos = nextNanos;
        nextNanos = Math.min(maxNanos, 2 * nanos);
        return Duration.ofNanos(nanos / 2 + random.nextLong(nanos / 2 + 1));
    }

    /**
     * Returns the delay that the server has advised, if any. In a failover, that is only an upper bound, because the
     * next attempt usually reaches another node.
     */
    public Duration after(MqException why) {
        Duration delay = why.retryAfter().orElseGet(this::next);
        return why.retryAfter().isPresent() && Errors.isFailover(why) ? Collections.min(List.of(delay, next())) : delay;
    }

    /** Resets the delay after a successful attempt. */
    public void reset() {
        nextNanos = firstNanos;
    }
}
