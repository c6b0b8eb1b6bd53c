package io.mq.core.queue;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the background tasks of a partition leader step by step, with at most one task per name and subject.
 *
 * <p>Thread-safe and non-blocking.
 */
final class Chores {
    private static final Logger LOG = System.getLogger(Chores.class.getName());
    private static final Executor AFTER_REST =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private final QueueContext context;
    private final Set<Chore> running = ConcurrentHashMap.newKeySet();

    private record Chore(String name, Object subject) {}

    Chores(QueueContext context) {
        this.context = context;
    }

    /**
     * Starts a task unless it is already running.
     *
     * @param step runs on a thread that may block on the disk, and is repeated as long as it returns true
     */
    void start(String name, Object subject, Supplier<CompletableFuture<Boolean>> step) {
        Chore chore = new Chore(name, subject);
        if (running.add(chore)) {
            run(chore, step);
        }
    }

    private void run(Chore chore, Supplier<CompletableFuture<Boolean>> step) {
        var unused = context.readAndSubmit(step).whenComplete((goesOn, failure) -> {
            if (failure != null) {
                // Log expected failures at debug level: the health check already reports a full disk, corruption or a
                // missing leader.
                LOG.log(
                        Failures.cause(failure) instanceof BrokerException ? Level.DEBUG : Level.WARNING,
                        () -> "The %s of %s failed and will be retried".formatted(chore.name, chore.subject),
                        failure);
                AFTER_REST.execute(() -> running.remove(chore));
            } else if (goesOn) {
                run(chore, step);
            } else {
                running.remove(chore);
            }
        });
    }
}
