package io.mq.system.chaos.heavy;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The longest time that one of a series of messages was under way, including one that never arrives. Thread-safe. */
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

    /** Time after this does not count: a node is killed, or the disk is filled. */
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
