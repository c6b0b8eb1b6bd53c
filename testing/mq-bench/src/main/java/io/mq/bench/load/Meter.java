package io.mq.bench.load;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Counts messages and records their latencies between {@link #start} and {@link #stop}. Thread-safe. */
final class Meter {

    private static final int SIGNIFICANT_DIGITS = 3;

    private final LongAdder count = new LongAdder();
    private final Histogram nanos = new ConcurrentHistogram(SIGNIFICANT_DIGITS);
    private volatile boolean isRunning;
    private long startNanos;
    private long stopNanos;

    void start() {
        startNanos = System.nanoTime();
        isRunning = true;
    }

    void stop() {
        isRunning = false;
        stopNanos = System.nanoTime();
    }

    void count(long messages) {
        if (isRunning) {
            count.add(messages);
        }
    }

    /** @param sinceNanos the message's scheduled send time, from {@link System#nanoTime} */
    void recordLatency(long sinceNanos) {
        if (isRunning) {
            nanos.recordValue(Math.max(0, System.nanoTime() - sinceNanos));
        }
    }

    long count() {
        return count.sum();
    }

    double perSecond() {
        return count.sum() / ((stopNanos - startNanos) / 1e9);
    }

    private double percentileMillis(double percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }

    /** Returns latency percentiles in milliseconds, and the number of latencies. */
    Map<String, Object> millis() {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("p50", percentileMillis(50));
        results.put("p99", percentileMillis(99));
        results.put("p999", percentileMillis(99.9));
        results.put("max", nanos.getMaxValue() / 1e6);
        results.put("count", nanos.getTotalCount());
        return results;
    }

    /** Returns latency percentiles in milliseconds, with the prefix added to each name. */
    Map<String, Object> millis(String prefix) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put(prefix + "_p50_ms", percentileMillis(50));
        results.put(prefix + "_p99_ms", percentileMillis(99));
        results.put(prefix + "_p99.9_ms", percentileMillis(99.9));
        results.put(prefix + "_max_ms", nanos.getMaxValue() / 1e6);
        return results;
    }
}
