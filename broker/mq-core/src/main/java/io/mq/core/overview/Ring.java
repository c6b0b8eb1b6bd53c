package io.mq.core.overview;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Stores the recent history of one metric, with one ring buffer per key (a topic or a group). A key whose values are
 * all zero uses no memory. Not thread-safe.
 */
final class Ring<K> {
    private final int length;
    private final float[] zeros;
    private final Map<K, float[]> series = new HashMap<>();
    private long steps;

    Ring(int length) {
        this.length = length;
        this.zeros = new float[length];
    }

    /** Appends one value for each of the given keys, and drops the history of all other keys. */
    void add(Set<K> keys, ToDoubleFunction<K> metric) {
        int slot = (int) (steps++ % length);
        series.keySet().retainAll(keys);
        for (K key : keys) {
            float value = (float) metric.applyAsDouble(key);
            if (value != 0 || series.containsKey(key)) {
                series.computeIfAbsent(key, first -> new float[length])[slot] = value;
            }
        }
        series.values().removeIf(values -> Arrays.equals(values, zeros));
    }

    /** Adds up the histories of the given keys, and returns one total per point in time, oldest first. */
    List<Double> sum(Collection<K> keys) {
        double[] sums = new double[length];
        keys.stream().map(series::get).filter(Objects::nonNull).forEach(values -> {
            for (int slot = 0; slot < length; slot++) {
                sums[slot] += values[slot];
            }
        });
        return LongStream.range(Math.max(0, steps - length), steps)
                .mapToObj(step -> sums[(int) (step % length)])
                .toList();
    }
}
