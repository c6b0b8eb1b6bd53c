package io.mq.client;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A shutdown hook that waits for the pending messages of an unclosed client, whose daemon threads would end with the JVM.
 * It closes nothing, because the application's own hooks may still be sending. Thread-safe.
 */
final class ExitFlush {
    private final Set<AutoCloseable> open;
    private final Duration waitMax;
    private final Thread hook = new Thread(null, this::flush, "mq-client-exit", 0, false);

    /** @param open the client's producers and consumers */
    ExitFlush(Set<AutoCloseable> open, Duration waitMax) {
        this.open = open;
        this.waitMax = waitMax;
    }

    void register() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }

    void unregister() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }

    private void flush() {
        List<Producer> pending = open.stream()
                .filter(Producer.class::isInstance)
                .map(Producer.class::cast)
                .filter(producer -> producer.bufferedBytes() > 0)
                .toList();
        try {
            CompletableFuture.allOf(pending.stream().map(Producer::allCompleted).toArray(CompletableFuture<?>[]::new))
                    .get(waitMax.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // Logging has its own shutdown hook, which may have closed the handlers.
            System.err.println(
                    "mq: the JVM exits with unconfirmed messages, which may be lost; close the MqClient before"
                            + " exiting, to wait for the whole delivery timeout");
        }
    }
}
