package io.mq.cluster.node;

import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.task.DaemonThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs a node's maintenance step several times a second and after each change, and other tasks between the steps. */
final class MaintenanceThread implements Executor {

    static final long TICK_MILLIS = 250;

    private static final Logger LOG = System.getLogger(MaintenanceThread.class.getName());

    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("mq-cluster"));

    private volatile Runnable step = () -> {};
    private volatile boolean hasEndedSteps;

    MaintenanceThread() {
        // Closing must not wait for a delayed task.
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void start(Runnable repeated) {
        step = repeated;
        var _ = thread.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        if (!hasEndedSteps) {
            step.run();
        }
    }

    void stepSoon() {
        execute(this::tick);
    }

    /** Runs no further step, but still runs other tasks. */
    void endSteps() {
        hasEndedSteps = true;
    }

    @Override
    public void execute(Runnable task) {
        schedule(task, Duration.ZERO);
    }

    /** Drops the task if the node is stopping. */
    void schedule(Runnable task, Duration delay) {
        try {
            var _ = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "Skipped a cluster task because the node is stopping", e);
        }
    }

    void stop(long timeoutSeconds) {
        ClusterThreads.stop(thread, timeoutSeconds);
    }
}
