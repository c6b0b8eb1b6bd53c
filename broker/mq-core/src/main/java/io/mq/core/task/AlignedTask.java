package io.mq.core.task;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs a periodic task at the same instants as other such tasks, so that an idle node wakes once for all of them. Tasks
 * with a fixed delay would drift apart.
 */
final class AlignedTask implements Runnable {

    /** Most intervals are multiples of this time. */
    private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Runnable task;
    private final long intervalNanos;
    private final LongSupplier nanoClock;

    /** When the last run ended. */
    private long endNanos;

    AlignedTask(Runnable task, Duration interval, LongSupplier nanoClock) {
        this.task = task;
        this.intervalNanos = interval.toNanos();
        this.nanoClock = nanoClock;
        this.endNanos = nanoClock.getAsLong();
    }

    void startOn(ScheduledExecutorService scheduler) {
        var _ = scheduler.scheduleAtFixedRate(this, firstDelayNanos(), intervalNanos, TimeUnit.NANOSECONDS);
    }

    long firstDelayNanos() {
        return intervalNanos + Math.floorMod(-nanoClock.getAsLong(), Math.min(intervalNanos, GRID_NANOS));
    }

    /** Skips the runs with which the scheduler catches up after a delay. They would exceed a task's rate limit. */
    @Override
    public void run() {
        if (nanoClock.getAsLong() - endNanos >= intervalNanos / 2) {
            task.run();
            endNanos = nanoClock.getAsLong();
        }
    }
}
