package io.mq.grpc.auth;

import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Delays the error responses to throttled logins, to slow down password guessing. A delayed call stays open, so an
 * attacker soon reaches the connection's limit on concurrent calls and has to wait. This keeps the event loops free for
 * other clients.
 *
 * <p>Thread-safe.
 */
final class DelayedRejections {

    /**
     * The longest delay. Short enough that the error arrives within a typical deadline and does not hold up a shutdown.
     */
    static final Duration DELAY_MAX = Duration.ofSeconds(3);

    /**
     * The maximum number of delayed calls, since each holds a few kilobytes. Further calls are rejected immediately.
     */
    static final int DELAYED_CALLS_MAX = 4_000;

    private final Semaphore capacity = new Semaphore(DELAYED_CALLS_MAX);

    /**
     * Rejects a call that failed authentication. If the error has a retry-after time, the rejection is delayed. The
     * delay does not hurt a legitimate caller, which has to wait that long before retrying anyway.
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
        var _ = loop.schedule(end, Math.min(wait.get().toNanos(), DELAY_MAX.toNanos()), TimeUnit.NANOSECONDS);
    }
}
