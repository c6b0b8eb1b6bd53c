package io.mq.bench.features;

import io.mq.bench.compare.Samples;
import io.mq.bench.compare.Summary;
import io.mq.bench.option.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * The costs of one scenario through one API.
 *
 * @param size the usual size
 * @param costs the cost of each round, by size
 */
record Row(Scenario scenario, Api api, int size, Samples<Integer, Cost> costs) {

    static final int FACTOR = 10;

    private static final String FORMAT = "%-20s %-5s %-8s %-24s" + " %10s %10s %5s".repeat(3);

    static final String HEADER = FORMAT.formatted(
            "scenario",
            "API",
            "per",
            "usual size",
            "CPU us",
            "at 10x",
            "ratio",
            "B read",
            "at 10x",
            "ratio",
            "wall us",
            "at 10x",
            "ratio");

    double cpuRatio() {
        return ratio(Cost::cpuMicrosEach).median();
    }

    private Summary ratio(ToDoubleFunction<Cost> figure) {
        return Summary.of(costs.ratios(FACTOR * size, size, figure));
    }

    private double median(int at, ToDoubleFunction<Cost> figure) {
        return costs.summary(at, figure).median();
    }

    String toLine() {
        List<Object> cells = new ArrayList<>(
                List.of(scenario.name(), api, scenario.operation(), "%,d %s".formatted(size, scenario.dimension())));
        for (ToDoubleFunction<Cost> figure :
                List.<ToDoubleFunction<Cost>>of(Cost::cpuMicrosEach, Cost::readBytesEach, Cost::wallMicrosEach)) {
            DoubleStream.of(
                            median(size, figure),
                            median(FACTOR * size, figure),
                            ratio(figure).median())
                    .forEach(value -> cells.add(
                            Double.isFinite(value) ? String.format(value < 100 ? "%.2f" : "%,.0f", value) : "-"));
        }
        return FORMAT.formatted(cells.toArray());
    }

    String toJson() {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("scenario", scenario.name());
        members.put("api", api);
        members.put("per", scenario.operation());
        members.put("size", size);
        members.put("size_of", scenario.dimension());
        members.put("cpu_us", members(Cost::cpuMicrosEach));
        members.put("read_bytes", members(Cost::readBytesEach));
        members.put("wall_us", members(Cost::wallMicrosEach));
        return Json.of(members);
    }

    private Map<String, Object> members(ToDoubleFunction<Cost> figure) {
        return new TreeMap<>(Map.of(
                "usual",
                median(size, figure),
                "tenfold",
                median(FACTOR * size, figure),
                "ratio",
                ratio(figure).toResults()));
    }
}
