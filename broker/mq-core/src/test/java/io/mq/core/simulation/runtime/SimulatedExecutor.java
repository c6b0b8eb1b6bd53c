package io.mq.core.simulation.runtime;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Replaces {@link ThreadPoolExecutor} and {@link ScheduledThreadPoolExecutor}, with the same signatures. It keeps the
 * pool's size, so a hanging task delays the same tasks as on a real node.
 */
public class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {
    private final Scheduler scheduler = Scheduler.active();
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final int size;
    private final boolean discardsRejected;
    private int workers;
    private boolean isShutdown;

    public SimulatedExecutor(int size, ThreadFactory threads, RejectedExecutionHandler handler) {
        this.size = size;
        this.discardsRejected = handler instanceof ThreadPoolExecutor.DiscardPolicy;
    }

    public SimulatedExecutor(int size, ThreadFactory threads) {
        this(size, threads, null);
    }

    public SimulatedExecutor(
            int coreSize, int size, long idle, TimeUnit unit, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        this(size, threads);
    }

    public void allowCoreThreadTimeOut(boolean value) {}

    public void setExecuteExistingDelayedTasksAfterShutdownPolicy(boolean value) {}

    public void setContinueExistingPeriodicTasksAfterShutdownPolicy(boolean value) {}

    @Override
    public void execute(Runnable task) {
        if (isShutdown && !discardsRejected) {
            throw new RejectedExecutionException("the executor is shut down");
        }
        if (tryAddWorkerFor(task)) {
            scheduler.start(this::work);
        }
    }

    private boolean tryAddWorkerFor(Runnable task) {
        if (isShutdown) {
            return false;
        }
        queue.add(task);
        if (workers == size) {
            return false;
        }
        workers++;
        return true;
    }

    private void work() {
        if (!queue.isEmpty()) {
            queue.remove().run();
        }
        if (queue.isEmpty()) {
            workers--;
        } else {
            scheduler.start(this::work);
        }
    }

    /** Like the other scheduling methods, returns null, because the broker never cancels a scheduled task. */
    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        scheduler.startAfter(unit.toNanos(delay), () -> {
            if (tryAddWorkerFor(task)) {
                work();
            }
        });
        return null;
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        var _ = schedule(new FutureTask<>(task), delay, unit);
        return null;
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long period, TimeUnit unit) {
        Runnable repeating = () -> {
            task.run();
            var _ = scheduleWithFixedDelay(task, period, period, unit);
        };
        return schedule(repeating, delay, unit);
    }

    @Override
    public void shutdown() {
        isShutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = List.copyOf(queue);
        queue.clear();
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown && workers == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return scheduler.await(this::isTerminated, unit.toNanos(timeout));
    }
}
