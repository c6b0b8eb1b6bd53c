package io.mq.core.queue;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A serial executor on a shared thread pool. After each batch of queued tasks, it also runs a fixed {@code step}
 * action. Thread-safe.
 */
final class SerialQueueExecutor implements Executor {
    private static final Logger LOG = System.getLogger(SerialQueueExecutor.class.getName());

    private final Executor pool;
    private final Runnable step;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /**
     * The number of wake-ups not yet handled by a completed run. While it is positive, a run is active or scheduled.
     */
    private final AtomicInteger wakeUps = new AtomicInteger();

    SerialQueueExecutor(Executor pool, Runnable step) {
        this.pool = pool;
        this.step = step;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            schedule();
        }
    }

    private void schedule() {
        try {
            pool.execute(this::turn);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "A queue task was scheduled after shutdown");
        }
    }

    private void turn() {
        int answered = wakeUps.get();
        try {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            step.run();
        } finally {
            if (wakeUps.addAndGet(-answered) > 0) {
                schedule();
            }
        }
    }
}
