package io.mq.client.internal.connection;

import io.mq.client.MqClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Runs the listener tasks of one consumer or worker on the application's executor.
 *
 * <p>A full executor may reject a task, block, or run the task in the calling thread. None of this may happen to the
 * event loop, so a separate thread submits the tasks, and retries rejected ones. At most one task waits for each
 * assigned partition or leased message.
 *
 * <p>Thread-safe.
 */
final class ListenerExecutor implements Executor {

    private static final Logger LOG = System.getLogger(MqClient.class.getName());

    /** The longest pause between attempts, which is also the longest time that a waiting task delays a close. */
    private static final long PAUSE_MILLIS_MAX = 100;

    /** A busy executor can reject thousands of tasks a second, so the warning is rate-limited. */
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Executor application;
    private final Executor submitter;
    private final Semaphore slots;
    private final BooleanSupplier isStopped;

    /** Confined to {@link #submitter}. */
    private long nextWarningNanos = System.nanoTime();

    /**
     * Creates the executor.
     *
     * @param submitter a serial executor whose tasks may block
     * @param tasksMax how many tasks may be queued or running in the application's executor
     * @param isStopped whether the consumer or worker has stopped. Its tasks then only clean up and do not call the
     *     listener, so they bypass the application's executor, which may already be shut down.
     */
    ListenerExecutor(Executor application, Executor submitter, int tasksMax, BooleanSupplier isStopped) {
        this.application = application;
        this.submitter = submitter;
        this.slots = new Semaphore(tasksMax);
        this.isStopped = isStopped;
    }

    @Override
    public void execute(Runnable task) {
        submitter.execute(() -> submit(task));
    }

    private void submit(Runnable task) {
        for (long pause = 1; !isStopped.getAsBoolean(); pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
            try {
                if (slots.tryAcquire(PAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                    if (trySubmit(task)) {
                        return;
                    }
                    Thread.sleep(pause);
                }
            } catch (InterruptedException e) {
                // A listener that ran in this thread can leave the flag set. Giving up would stall the partition.
            }
        }
        task.run();
    }

    /** Returns whether the executor accepted the task. Releases the slot when the task ends or is rejected. */
    private boolean trySubmit(Runnable task) {
        AtomicBoolean isClaimed = new AtomicBoolean();
        try {
            application.execute(() -> {
                if (isClaimed.compareAndSet(false, true)) {
                    try {
                        task.run();
                    } finally {
                        slots.release();
                    }
                }
            });
            return true;
        } catch (RuntimeException e) {
            if (!isClaimed.compareAndSet(false, true)) {
                // This is not a rejection: the task ran in this thread and failed.
                throw e;
            }
            slots.release();
            warn(e);
            return false;
        }
    }

    private void warn(RuntimeException rejection) {
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
            LOG.log(
                    Level.WARNING,
                    "The executor rejected a listener, so messages wait until it accepts tasks again. Enlarge the"
                            + " executor, or close the client before shutting the executor down: " + rejection);
        }
    }
}
