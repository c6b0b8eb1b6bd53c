package io.mq.client.internal.connection;

import io.mq.client.MqClient;
import io.mq.shaded.io.grpc.Status;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Calls the application's token supplier, and logs when it fails and when it recovers. A supplier that hangs is noticed
 * by the next request, such as the retry of a stream.
 *
 * <p>Thread-safe.
 */
final class TokenSupplier {

    private static final Logger LOG = System.getLogger(MqClient.class.getName());

    /** A provider normally answers within a second. After this time, requests no longer queue behind the supplier. */
    private static final Duration SLOW = Duration.ofSeconds(5);

    /** After this time, the supplier is interrupted, because no request can get a token until it returns. */
    private static final Duration HUNG = Duration.ofSeconds(60);

    /** A long outage should be visible without flooding the log. */
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

    private static final String NO_TOKEN = "cannot obtain a token";

    private final Supplier<String> header;
    private final Executor thread;
    private final LongSupplier nanoClock;

    /** The thread that is in the supplier, or null. */
    private Thread running;

    private long startedNanos;
    private long nextWarningNanos;
    private boolean isFailureLogged;

    /** @param thread runs one task at a time */
    TokenSupplier(Supplier<String> header, Executor thread, LongSupplier nanoClock) {
        this.header = header;
        this.thread = thread;
        this.nanoClock = nanoClock;
        this.nextWarningNanos = nanoClock.getAsLong();
    }

    /** Passes on the header, or a retryable status, because the provider may be only temporarily unavailable. */
    void get(Consumer<String> onHeader, Consumer<Status> onFailure) {
        Duration busy = interruptIfHung();
        if (busy.compareTo(SLOW) >= 0) {
            onFailure.accept(
                    failed(new TimeoutException("the supplier has not returned for " + busy.toSeconds() + " s")));
            return;
        }
        thread.execute(() -> {
            String value;
            try {
                value = call();
            } catch (Exception | LinkageError e) {
                // Kotlin and Lombok throw checked exceptions from a Supplier.
                onFailure.accept(failed(e));
                return;
            }
            if (tryRecover()) {
                LOG.log(Level.INFO, "The client obtains tokens again");
            }
            onHeader.accept(value);
        });
    }

    private String call() {
        synchronized (this) {
            running = Thread.currentThread();
            startedNanos = nanoClock.getAsLong();
        }
        try {
            return header.get();
        } finally {
            synchronized (this) {
                running = null;
            }
            // An interrupt was meant for the supplier, not for the thread's next task.
            var _ = Thread.interrupted();
        }
    }

    /** Returns for how long the supplier has been running. */
    private synchronized Duration interruptIfHung() {
        Duration busy = running == null ? Duration.ZERO : Duration.ofNanos(nanoClock.getAsLong() - startedNanos);
        if (busy.compareTo(HUNG) >= 0) {
            running.interrupt();
        }
        return busy;
    }

    private Status failed(Throwable cause) {
        if (tryWarn()) {
            LOG.log(Level.WARNING, "The client {0}: {1}", NO_TOKEN, cause);
        }
        return Status.UNAVAILABLE.withDescription(NO_TOKEN).withCause(cause);
    }

    private synchronized boolean tryWarn() {
        long now = nanoClock.getAsLong();
        if (now - nextWarningNanos < 0) {
            return false;
        }
        nextWarningNanos = now + WARNING_INTERVAL.toNanos();
        isFailureLogged = true;
        return true;
    }

    private synchronized boolean tryRecover() {
        boolean wasLogged = isFailureLogged;
        isFailureLogged = false;
        return wasLogged;
    }
}
