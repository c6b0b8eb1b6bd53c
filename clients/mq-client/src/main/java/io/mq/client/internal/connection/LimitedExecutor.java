package io.mq.client.internal.connection;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * An executor that starts tasks in submission order, and uses at most a fixed number of another executor's threads.
 *
 * <p>Thread-safe.
 */
final class LimitedExecutor implements Executor {

    private final Executor executor;
    private final int threadsMax;
    private final Object lock = new Object();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private int threads;

    LimitedExecutor(Executor executor, int threadsMax) {
        this.executor = executor;
        this.threadsMax = threadsMax;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (lock) {
            tasks.add(task);
            if (threads == threadsMax) {
                return;
            }
            threads++;
        }
        executor.execute(this::runAll);
    }

    private void runAll() {
        Runnable task = next();
        while (task != null) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                // Report the failure and continue, so that the remaining tasks still run.
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
            task = next();
        }
    }

    private Runnable next() {
        synchronized (lock) {
            Runnable task = tasks.poll();
            if (task == null) {
                threads--;
            }
            return task;
        }
    }
}
