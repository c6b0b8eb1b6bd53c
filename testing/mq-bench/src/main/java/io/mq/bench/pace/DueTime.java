package io.mq.bench.pace;

import java.util.concurrent.locks.LockSupport;

/** Waits for the scheduled send times of a fixed-rate load. */
public final class DueTime {

    private DueTime() {}

    /**
     * Waits until the given time. Returns immediately if it has passed, so that a load that is behind catches up.
     *
     * @param nanoTime a time on the {@link System#nanoTime} clock
     */
    public static void await(long nanoTime) {
        for (long rest = nanoTime - System.nanoTime(); rest > 0; rest = nanoTime - System.nanoTime()) {
            LockSupport.parkNanos(rest);
        }
    }
}
