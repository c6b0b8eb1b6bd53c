package io.mq.system.chaos.heavy;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Measures the highest latency in a series of messages, including a message that never arrives. Thread-safe. */
final class StallClock {

    private final LongSupplier nanoTime;

    private boolean isUnderWay;
    private boolean isStopped;
    private long sentNanos;
    private long longestNanos;

    StallClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void sending() {
        isUnderWay = true;
        sentNanos = nanoTime.getAsLong();
    }

    synchronized void delivered() {
        measure();
        isUnderWay = false;
    }

    /** Stops measuring, before a node is killed or a disk is filled. */
    synchronized void stop() {
        measure();
        isStopped = true;
    }

    synchronized Duration longest() {
        measure();
        return Duration.ofNanos(longestNanos);
    }

    private void measure() {
        if (isUnderWay && !isStopped) {
            longestNanos = Math.max(longestNanos, nanoTime.getAsLong() - sentNanos);
        }
    }
}
