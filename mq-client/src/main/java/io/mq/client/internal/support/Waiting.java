package io.mq.client.internal.support;

import io.mq.client.MqException;
import io.mq.shaded.io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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
}
