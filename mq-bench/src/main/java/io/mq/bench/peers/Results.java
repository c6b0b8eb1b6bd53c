package io.mq.bench.peers;

import io.mq.bench.compare.Median;
import io.mq.bench.peers.workload.Workload;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Collects the results of all runs by workload and broker. */
final class Results {

    private final Map<Workload, Map<String, List<List<Double>>>> runs = new EnumMap<>(Workload.class);
    private final Map<Workload, Map<String, Long>> rssPeaks = new EnumMap<>(Workload.class);

    void add(Workload workload, String broker, List<Double> results) {
        runs.computeIfAbsent(workload, absent -> new LinkedHashMap<>())
                .computeIfAbsent(broker, absent -> new ArrayList<>())
                .add(results);
    }

    /** @param bytes the peak resident memory of the broker's processes during this workload */
    void addRssPeak(Workload workload, String broker, long bytes) {
        rssPeaks.computeIfAbsent(workload, absent -> new HashMap<>()).merge(broker, bytes, Math::max);
    }

    /** Returns the peak resident memory over all runs in bytes, or empty if the operating system does not report it. */
    OptionalLong rssPeak(Workload workload, String broker) {
        Long bytes = rssPeaks.getOrDefault(workload, Map.of()).get(broker);
        return bytes == null ? OptionalLong.empty() : OptionalLong.of(bytes);
    }

    Set<Workload> workloads() {
        return runs.keySet();
    }

    /** @param statistic an index into {@code workload.measure().statisticNames()} */
    double median(Workload workload, String broker, int statistic) {
        return Median.of(runs.get(workload).get(broker).stream()
                .map(results -> results.get(statistic))
                .toList());
    }

    /** Returns the median of {@code broker} divided by the median of {@code other}. */
    double ratio(Workload workload, String broker, String other, int statistic) {
        return median(workload, broker, statistic) / median(workload, other, statistic);
    }
}
