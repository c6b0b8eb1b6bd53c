package io.mq.core.queue;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks one at a time on a shared pool, and a step after those that have come together. Safe for use by any thread.
 */
final class Turns implements Executor {
    private static final Logger LOG = System.getLogger(Turns.class.getName());

    private final Executor pool;
    private final Runnable step;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Wake-ups that no finished turn has answered; a turn runs or is due while there are some. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    Turns(Executor pool, Runnable step) {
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
            LOG.log(Level.DEBUG, "A queue was to run after the end");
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
