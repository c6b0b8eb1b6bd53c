package io.mq.grpc;

import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a password guesser waiting for each refusal. A connection has only so many open calls, so the guesser cannot send the next
 * ones meanwhile, and the threads that serve sockets stay free for others.
 *
 * <p>Safe for use by any thread.
 */
final class HeldRefusals {

    /** Somebody who has mistyped is still told why before a usual deadline, and a stopping node does not wait long. */
    static final Duration HOLD_MAX = Duration.ofSeconds(3);

    /** Each held call keeps a few kilobytes; those beyond this number are refused at once. */
    static final int HELD_MAX = 4_000;

    private final Semaphore room = new Semaphore(HELD_MAX);

    /**
     * Refuses a call whose sign-in has failed; late, where the caller has to wait anyway.
     *
     * @param loop of the call's socket
     */
    void refuse(Throwable reason, ScheduledExecutorService loop, Runnable endCall) {
        Optional<Duration> wait = reason instanceof BrokerException refusal ? refusal.retryAfter() : Optional.empty();
        if (wait.isEmpty() || !room.tryAcquire()) {
            endCall.run();
            return;
        }
        Runnable end = () -> {
            room.release();
            endCall.run();
        };
        var unused = loop.schedule(end, Math.min(wait.get().toNanos(), HOLD_MAX.toNanos()), TimeUnit.NANOSECONDS);
    }
}
