package io.mq.core.overview;

import io.mq.core.overview.Gauges.GroupReading;
import io.mq.core.overview.Gauges.PartitionReading;
import java.util.HashMap;
import java.util.Map;

/**
 * All counters at one moment; two of these make rates.
 *
 * @param traffic by node, then by the topic's id
 */
record Counts(long nanos, Map<String, Map<Integer, Traffic>> traffic, PartitionCounts partitions) {

    record Key(String group, String topic, int partition) {
        static Key of(GroupReading group, PartitionReading partition) {
            return new Key(group.name(), partition.topic(), partition.partition());
        }
    }

    /** For each second; what has not moved is left out. */
    record Rates(Map<Integer, Traffic> topics, Map<Key, Double> consumed) {
        static final Rates NONE = new Rates(Map.of(), Map.of());
    }

    /** A node or group counts only where both moments know it, or all of its past would look like a burst. */
    Rates since(Counts before) {
        double seconds = Math.max(1, nanos - before.nanos) / 1e9;
        Rates rates = new Rates(new HashMap<>(), new HashMap<>());
        before.traffic.forEach((node, earlier) -> traffic.getOrDefault(node, Map.of())
                .forEach((topic, count) -> {
                    Traffic rate = count.rateSince(earlier.getOrDefault(topic, Traffic.NONE), seconds);
                    if (!rate.equals(Traffic.NONE)) {
                        rates.topics.merge(topic, rate, Traffic::plus);
                    }
                }));
        partitions.forEachAdvance(before.partitions, (key, consumed) -> rates.consumed.put(key, consumed / seconds));
        return rates;
    }
}
