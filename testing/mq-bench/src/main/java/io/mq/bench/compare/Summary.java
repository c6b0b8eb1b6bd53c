package io.mq.bench.compare;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleFunction;

/** The median and the range of a figure over several rounds. */
public record Summary(double median, double min, double max) {

    /** @param rounds at least one value */
    public static Summary of(List<Double> rounds) {
        return new Summary(Median.of(rounds), Collections.min(rounds), Collections.max(rounds));
    }

    /** Formats as in {@code 2.1 (1.8 to 2.4)}, without the range if all rounds are equal. */
    public String format(DoubleFunction<String> number) {
        return min == max
                ? number.apply(median)
                : "%s (%s to %s)".formatted(number.apply(median), number.apply(min), number.apply(max));
    }

    public Map<String, Object> toResults() {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("median", median);
        results.put("min", min);
        results.put("max", max);
        return results;
    }
}
