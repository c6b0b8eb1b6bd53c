package io.mq.grpc.auth;

import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Delays the error responses to throttled logins, to slow down password guessing. Each delayed call counts towards its
 * connection's limit on concurrent calls. At that limit the client can make no further attempts, which keeps the event
 * loops free for other clients.
 *
 * <p>Thread-safe.
 */
final class DelayedRejections {

    /**
     * The longest delay. Short enough that the error arrives within a typical deadline and does not hold up a shutdown.
     */
    static final Duration HOLD_MAX = Duration.ofSeconds(3);

    /**
     * The maximum number of delayed calls, since each holds a few kilobytes. Further calls are rejected immediately.
     */
    static final int HELD_MAX = 4_000;

    private final Semaphore capacity = new Semaphore(HELD_MAX);

    /**
     * Rejects a call that failed authentication. The rejection is delayed if the error has a retry-after time, because
     * the caller must then wait anyway.
     *
     * @param loop the call's event loop
     */
    void refuse(Throwable reason, ScheduledExecutorService loop, Runnable endCall) {
        Optional<Duration> wait = reason instanceof BrokerException refusal ? refusal.retryAfter() : Optional.empty();
        if (wait.isEmpty() || !capacity.tryAcquire()) {
            endCall.run();
            return;
        }
        Runnable end = () -> {
            capacity.release();
            endCall.run();
        };
        var unused = loop.schedule(end, Math.min(wait.get().toNanos(), HOLD_MAX.toNanos()), TimeUnit.NANOSECONDS);
    }
}
