package io.mq.bench.latency;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Histograms of acknowledgement and delivery latency, in nanoseconds from each message's scheduled send time.
 * Thread-safe.
 */
public record Latencies(Histogram acknowledged, Histogram delivered) {

    private static final int SIGNIFICANT_DIGITS = 3;

    Latencies() {
        this(new SynchronizedHistogram(SIGNIFICANT_DIGITS), new SynchronizedHistogram(SIGNIFICANT_DIGITS));
    }

    /** Returns a percentile in milliseconds. */
    public static double percentile(Histogram nanos, double percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }

    /** Returns the maximum in milliseconds. */
    public static double max(Histogram nanos) {
        return nanos.getMaxValue() / 1e6;
    }
}
