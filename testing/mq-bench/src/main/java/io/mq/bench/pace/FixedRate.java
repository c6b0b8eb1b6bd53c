package io.mq.bench.pace;

import java.util.concurrent.locks.LockSupport;

/**
 * Generates the send times of a fixed-rate load, starting at its creation. A load that is behind catches up instead of
 * skipping messages. Not thread-safe.
 */
public final class FixedRate {

    private static final double NANOS_PER_SECOND = 1e9;

    private final long startNanos = System.nanoTime();
    private final double perSecond;
    private long sent;

    /** @param perSecond more than 0 */
    public FixedRate(double perSecond) {
        this.perSecond = perSecond;
    }

    /**
     * Waits until the next message is due, and returns its scheduled time on the {@link System#nanoTime} clock. Measure
     * latency from that time, so that a stall of the sender counts as latency (no coordinated omission).
     */
    public long awaitNext() {
        long due = startNanos + (long) (sent++ * NANOS_PER_SECOND / perSecond);
        for (long rest = due - System.nanoTime(); rest > 0; rest = due - System.nanoTime()) {
            LockSupport.parkNanos(rest);
        }
        return due;
    }
}
