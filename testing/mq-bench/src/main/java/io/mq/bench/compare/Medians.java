package io.mq.bench.compare;

import java.util.Map;
import java.util.TreeMap;

/** The medians of two sides over all rounds. */
public record Medians(double measured, double reference) {

    public double ratio() {
        return measured / reference;
    }

    /** Returns both medians and their ratio as named results. */
    public Map<String, Object> toResults() {
        return new TreeMap<>(Map.of("measured", measured, "reference", reference, "ratio", ratio()));
    }
}
