package io.mq.bench.neighbours;

import io.mq.bench.latency.Latencies;
import org.HdrHistogram.Histogram;

/**
 * The effect of one misbehaving client on the delivery latency of normal traffic.
 *
 * @param neighbour the name of the misbehaving client, or {@link #ALONE}
 * @param acts the number of misbehaving actions over all measurements
 * @param delivered the delivery latencies of the normal traffic, in nanoseconds
 */
record Effect(String neighbour, long acts, Histogram delivered) {

    /** The name of the baseline measurement, which has no misbehaving client. */
    static final String ALONE = "none";

    double millis(double percentile) {
        return Latencies.percentile(delivered, percentile);
    }

    /** Returns the p99 latency divided by the baseline's p99 latency. */
    double p99Ratio(Effect alone) {
        return millis(99) / alone.millis(99);
    }
}
