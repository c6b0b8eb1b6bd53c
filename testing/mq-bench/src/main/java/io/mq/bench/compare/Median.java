package io.mq.bench.compare;

import java.util.Arrays;
import java.util.List;

/** Computes the median, which unlike the mean is not skewed by an outlier round. */
public final class Median {

    private Median() {}

    /** @param results at least one value */
    public static double of(List<Double> results) {
        double[] sorted =
                results.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1
                ? sorted[middle]
                : Arrays.stream(sorted, middle - 1, middle + 1).average().orElseThrow();
    }
}
