package io.mq.core.queue;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.storage.SegmentNotCachedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the background tasks of a partition leader step by step. A task is identified by a name and a subject, such as
 * "dead-lettering" and a queue. The same task never runs twice at once.
 *
 * <p>Thread-safe and non-blocking.
 */
final class QueueTasks {
    private static final Logger LOG = System.getLogger(QueueTasks.class.getName());
    private static final Executor AFTER_BACKOFF =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private final QueueContext context;
    private final Set<TaskKey> running = ConcurrentHashMap.newKeySet();

    private record TaskKey(String name, Object subject) {}

    QueueTasks(QueueContext context) {
        this.context = context;
    }

    /**
     * Starts a task unless it is already running.
     *
     * @param step runs on a thread that may block on the disk, and is repeated as long as it returns true
     */
    void start(String name, Object subject, Supplier<CompletableFuture<Boolean>> step) {
        TaskKey task = new TaskKey(name, subject);
        if (running.add(task)) {
            run(task, step);
        }
    }

    private static boolean isExpected(Throwable failure) {
        return failure instanceof BrokerException || failure instanceof SegmentNotCachedException;
    }

    private void run(TaskKey task, Supplier<CompletableFuture<Boolean>> step) {
        var unused = context.readAndSubmit(step).whenComplete((hasMore, failure) -> {
            if (failure != null) {
                // Log expected failures at debug level: the health check already reports a full disk, corruption or a
                // missing leader.
                LOG.log(
                        isExpected(Failures.cause(failure)) ? Level.DEBUG : Level.WARNING,
                        () -> "The %s of %s failed and will be retried".formatted(task.name, task.subject),
                        failure);
                AFTER_BACKOFF.execute(() -> running.remove(task));
            } else if (hasMore) {
                run(task, step);
            } else {
                running.remove(task);
            }
        });
    }
}
