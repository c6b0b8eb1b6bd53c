package io.mq.core.queue.maintenance;

import io.mq.core.queue.context.QueueContext;
import io.mq.core.task.BackgroundTask;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Runs one kind of background work of a partition leader, such as dead-lettering, step by step. The work for one
 * subject never runs twice at once, and its failure does not affect other subjects.
 *
 * <p>Thread-safe and non-blocking.
 */
final class QueueTask {
    private static final Executor AFTER_BACKOFF =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private final QueueContext context;
    private final BackgroundTask progress;
    private final Set<Object> running = ConcurrentHashMap.newKeySet();
    private final AtomicLong starts = new AtomicLong();

    QueueTask(QueueContext context, BackgroundTask progress) {
        this.context = context;
        this.progress = progress;
    }

    QueueTask(QueueContext context, String consequence) {
        this(context, context.host().tasks().add(consequence));
    }

    /**
     * Starts the work for a subject unless it is already running.
     *
     * @param step runs on a thread that may block on the disk, and is repeated after a download and as long as it
     *     returns true
     */
    void start(Object subject, Supplier<CompletableFuture<Boolean>> step) {
        if (running.add(subject)) {
            starts.incrementAndGet();
            run(subject, step);
        }
    }

    long starts() {
        return starts.get();
    }

    boolean isIdle() {
        return running.isEmpty();
    }

    private void run(Object subject, Supplier<CompletableFuture<Boolean>> step) {
        var _ = progress.track(subject, () -> context.downloadAndSubmit(step)).whenComplete((hasMore, failure) -> {
            if (failure != null) {
                AFTER_BACKOFF.execute(() -> running.remove(subject));
            } else if (hasMore) {
                run(subject, step);
            } else {
                running.remove(subject);
            }
        });
    }
}
