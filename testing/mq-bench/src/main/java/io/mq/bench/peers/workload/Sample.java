package io.mq.bench.peers.workload;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of one turn.
 *
 * @param statistics the values that {@link Measure#statisticNames} names
 * @param cpuSecondsPerMillion the broker's CPU time per million messages, which equals microseconds per message
 */
public record Sample(List<Double> statistics, double cpuSecondsPerMillion) {

    static Sample of(List<Double> statistics, long cpuNanos, long messages) {
        return new Sample(statistics, cpuNanos / 1e3 / messages);
    }

    /** Reads the output of {@link #toLine}. */
    public static Sample parse(String line) {
        List<Double> numbers =
                Arrays.stream(line.split(" ")).map(Double::valueOf).toList();
        return new Sample(numbers.subList(1, numbers.size()), numbers.get(0));
    }

    public String toLine() {
        return cpuSecondsPerMillion
                + statistics.stream().map(value -> " " + value).collect(Collectors.joining());
    }
}
