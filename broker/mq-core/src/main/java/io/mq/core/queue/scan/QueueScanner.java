package io.mq.core.queue.scan;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Runs one {@link LogScan} of a queue at a time. It reserves the memory for the scan's messages, backs off after a
 * failure, and waits for downloads between scans, so that a slow store ties up no memory. A subclass chooses the scans,
 * and remembers what they have found, which is only a local cache.
 *
 * <p>Non-blocking. This object's lock guards the state of both classes.
 */
abstract class QueueScanner {
    static final long BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Logger LOG = System.getLogger(QueueScanner.class.getName());

    final QueueContext context;
    final Backlog backlog;

    private final Consumer<QueueId> onProgress;
    private boolean isRunning;
    private long backoffEndNanos;
    private CompletableFuture<?> download = CompletableFuture.completedFuture(null);

    /** @param onProgress runs on any thread after a scan or a download, without the lock */
    QueueScanner(QueueContext context, Backlog backlog, Consumer<QueueId> onProgress) {
        this.context = context;
        this.backlog = backlog;
        this.onProgress = onProgress;
        this.backoffEndNanos = context.nanoTime();
    }

    /** Starts the next scan if one is needed and may start, although no consumer has asked for it just now. */
    abstract void resume(Topic topic);

    final boolean isRunning() {
        return isRunning;
    }

    final boolean isDownloading() {
        return !download.isDone();
    }

    final boolean isBackingOff() {
        return context.nanoTime() - backoffEndNanos < 0;
    }

    final void backOff() {
        backoffEndNanos = context.nanoTime() + BACKOFF_NANOS;
    }

    /**
     * Starts a scan, unless there is no memory for a single message.
     *
     * @param create receives the number of messages that the scan may admit, which is at most {@code wanted}
     * @param onEnd is told whether the scan has succeeded. The findings of a failed or outdated scan must not be used.
     */
    final <S extends LogScan> boolean tryScan(
            Topic topic, BacklogSummary summary, int wanted, IntFunction<S> create, BiConsumer<S, Boolean> onEnd) {
        StateMemory.Claim claim = context.memory().claim();
        int count = claim.addMessages(summary, Math.max(0, wanted));
        if (count == 0) {
            return false;
        }
        S scan = create.apply(count);
        run(scan.run(), hasSucceeded -> {
            // A closed claim counts until the next measurement, so many small scans would use up the budget.
            claim.removeMessages(scan.room());
            claim.close();
            scan.download.ifPresent(miss -> await(topic, miss));
            onEnd.accept(scan, hasSucceeded);
        });
        return true;
    }

    /** @param onEnd runs under the lock, with the result of the work, or false if it has failed */
    final void run(CompletableFuture<Boolean> work, Consumer<Boolean> onEnd) {
        isRunning = true;
        var _ = work.whenCompleteAsync(
                (result, failure) -> {
                    synchronized (this) {
                        isRunning = false;
                        if (failure != null) {
                            LOG.log(Level.DEBUG, "A scan of a queue's log failed, and will be repeated", failure);
                            backOff();
                        }
                        onEnd.accept(failure == null && result);
                    }
                    onProgress.accept(backlog.id());
                },
                context::scan);
    }

    /** Reads a segment before it leaves the cache again. Only a consumer's request repeats a failed download. */
    private void await(Topic topic, SegmentNotCachedException miss) {
        download = DownloadWaits.untilNextAttempt(miss);
        var _ = download.thenRunAsync(
                () -> {
                    if (miss.ready().state() == Future.State.SUCCESS) {
                        synchronized (this) {
                            resume(topic);
                        }
                    }
                    onProgress.accept(backlog.id());
                },
                context::scan);
    }
}
