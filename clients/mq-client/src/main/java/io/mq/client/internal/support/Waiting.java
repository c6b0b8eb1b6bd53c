package io.mq.client.internal.support;

import io.mq.client.MqException;
import io.mq.shaded.io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Waits for futures on behalf of the client's blocking methods. */
public final class Waiting {

    private Waiting() {}

    /**
     * Waits up to {@code atMost} for the future, and returns its result.
     *
     * @throws MqException if the future fails, the wait times out, or the thread is interrupted
     */
    public static <T> T on(CompletableFuture<T> future, Duration atMost, String what) {
        try {
            return future.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            MqException cause = Errors.of(e.getCause());
            cause.addSuppressed(new IllegalStateException("stack trace of the waiting thread"));
            throw cause;
        } catch (TimeoutException e) {
            throw Errors.of(Status.DEADLINE_EXCEEDED
                    .withDescription("%s: timed out after %s".formatted(what, Errors.format(atMost)))
                    .withCause(e)
                    .asRuntimeException());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Errors.of(Status.CANCELLED
                    .withDescription(what + ": interrupted")
                    .withCause(e)
                    .asRuntimeException());
        }
    }

    /** Like {@link #on}, but keeps waiting after an interrupt, and leaves the thread's interrupt flag set. */
    public static <T> T uninterruptibly(CompletableFuture<T> future, Duration atMost, String what) {
        long until = System.nanoTime() + atMost.toNanos();
        boolean wasInterrupted = false;
        try {
            for (Duration left = atMost; ; left = Duration.ofNanos(Math.max(0, until - System.nanoTime()))) {
                try {
                    return on(future, left, what);
                } catch (MqException e) {
                    if (!Thread.interrupted()) {
                        throw e;
                    }
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sleeps for the whole time, and leaves the thread's interrupt flag set if it was interrupted. */
    public static void pause(long nanos) {
        long until = System.nanoTime() + nanos;
        boolean wasInterrupted = false;
        for (long left = nanos; left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
            wasInterrupted |= Thread.interrupted();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
