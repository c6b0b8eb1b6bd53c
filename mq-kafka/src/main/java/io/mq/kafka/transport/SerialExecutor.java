package io.mq.kafka.transport;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs tasks one at a time and in order on a shared pool. Drops them once the pool has stopped. Thread-safe. */
final class SerialExecutor implements Executor {

    private static final Logger LOG = System.getLogger(SerialExecutor.class.getName());

    /** After this many tasks, other connections get their turn. */
    private static final int TASKS_PER_TURN = 16;

    private final Executor pool;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Positive exactly while a turn is running or scheduled. */
    private final AtomicInteger unfinished = new AtomicInteger();

    SerialExecutor(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (unfinished.getAndIncrement() == 0) {
            schedule();
        }
    }

    private void schedule() {
        try {
            pool.execute(this::takeTurn);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "A task of a Kafka connection was scheduled after shutdown");
        }
    }

    private void takeTurn() {
        for (int i = 0; i < TASKS_PER_TURN; i++) {
            try {
                tasks.remove().run();
            } catch (RuntimeException | Error e) {
                LOG.log(Level.ERROR, "A task of a Kafka connection failed", e);
            }
            if (unfinished.decrementAndGet() == 0) {
                return;
            }
        }
        schedule();
    }
}
