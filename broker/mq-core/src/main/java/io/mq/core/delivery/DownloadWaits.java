package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets readers wait for tiered segments. A cache miss ends the read task, which releases its thread and its memory, and
 * a new task repeats the read after the download. Requests use {@link #retry}, and fail if the store fails. Streams use
 * {@link #untilNextAttempt}, and stay open during an outage, because their other partitions may still be readable.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class DownloadWaits {

    /** How long a request waits without progress. Below the timeouts of exports, forwarded calls and the CLI. */
    static final Duration WAIT_MAX = Duration.ofSeconds(25);

    /** Keeps readers from flooding a store that fails quickly. */
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    private final LongSupplier nanoClock;
    private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean isDraining;

    DownloadWaits(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Runs a read, and repeats it after each cache miss.
     *
     * @param attempt starts the read on another thread, and must not block
     * @return a future that fails with {@link Reason#STORE_UNAVAILABLE} if a download fails or takes too long
     */
    public <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> attempt) {
        return retry(attempt, () -> 0);
    }

    /**
     * Like {@link #retry(Supplier)}, for a read of many segments. Each attempt must continue where the last one
     * stopped, because the cache may hold only one segment.
     *
     * @param progress counts the finished parts of the read; the timeout restarts when the count changes
     */
    public <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> attempt, IntSupplier progress) {
        Request<T> request = new Request<>(attempt, progress);
        request.follow(attempt.get());
        return request.result;
    }

    /** A read with its attempts, which run one after another. */
    private final class Request<T> {

        final CompletableFuture<T> result = new CompletableFuture<>();
        private final Supplier<CompletableFuture<T>> attempt;
        private final IntSupplier progress;
        private int lastProgress = -1;
        private long deadlineNanos;

        Request(Supplier<CompletableFuture<T>> attempt, IntSupplier progress) {
            this.attempt = attempt;
            this.progress = progress;
        }

        void follow(CompletableFuture<T> running) {
            var _ = running.whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else if (Failures.cause(failure) instanceof SegmentNotCachedException miss) {
                    follow(await(miss, remainingNanos()).thenCompose(cached -> attempt.get()));
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }

        private long remainingNanos() {
            long now = nanoClock.getAsLong();
            if (progress.getAsInt() != lastProgress) {
                lastProgress = progress.getAsInt();
                deadlineNanos = now + WAIT_MAX.toNanos();
            }
            return deadlineNanos - now;
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // The futures are meant to be compared by identity.
    private CompletableFuture<Void> await(SegmentNotCachedException miss, long nanos) {
        if (nanos <= 0) {
            return CompletableFuture.failedFuture(errorOf(miss));
        }
        CompletableFuture<Void> wait = miss.ready().copy();
        waiting.add(wait);
        if (isDraining) {
            drain();
        }
        return wait.orTimeout(nanos, TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? errorOf(miss) : failure))
                .whenComplete((cached, failure) -> waiting.remove(wait));
    }

    /** Fails the waiting requests and all that would wait later, so that the store cannot delay a shutdown. */
    public void drain() {
        isDraining = true;
        waiting.forEach(wait ->
                wait.completeExceptionally(BrokerException.shuttingDown("retry on another node or after the restart")));
    }

    /**
     * Returns a future that completes when the segment is cached, or shortly after its download has failed. The future
     * never fails. Its callbacks must not block.
     */
    public static CompletableFuture<Void> untilNextAttempt(SegmentNotCachedException miss) {
        // Without the timeout, a hanging download would keep closed streams from being garbage collected.
        return miss.ready()
                .copy()
                .completeOnTimeout(null, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> new CompletableFuture<Void>()
                        .completeOnTimeout(null, BACKOFF.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Returns the error for a caller that cannot wait any longer. */
    public static BrokerException errorOf(SegmentNotCachedException miss) {
        if (miss.ready().isCompletedExceptionally()) {
            return miss.ready()
                    .handle((cached, failure) -> Failures.toBrokerException(failure, "the download failed"))
                    .join();
        }
        return BrokerException.of(
                        Reason.STORE_UNAVAILABLE,
                        "the messages are still being downloaded from tiered storage; retry, and if this persists, check the object store and mq.storage.tier-cache-bytes")
                .retryAfter(BACKOFF);
    }
}
