package io.mq.bench.peers.workload;

import java.time.Duration;

/**
 * Computes a rate from samples, each of which is an event count and a duration. Time between samples is ignored. The
 * first samples are discarded as warm-up.
 */
final class SampledRate {

    private final long nanosMin;
    private long warmUpNanosLeft;
    private long nanos;
    private long count;

    SampledRate(Duration warmUp, Duration measured) {
        this.warmUpNanosLeft = warmUp.toNanos();
        this.nanosMin = measured.toNanos();
    }

    void add(long events, long sampleNanos) {
        if (warmUpNanosLeft > 0) {
            warmUpNanosLeft -= sampleNanos;
        } else {
            count += events;
            nanos += sampleNanos;
        }
    }

    boolean isComplete() {
        return nanos >= nanosMin;
    }

    double perSecond() {
        return count / (nanos / 1e9);
    }
}
