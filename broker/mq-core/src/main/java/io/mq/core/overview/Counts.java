package io.mq.core.overview;

import io.mq.core.overview.Gauges.GroupReading;
import io.mq.core.overview.Gauges.PartitionReading;
import java.util.HashMap;
import java.util.Map;

/**
 * A snapshot of all counters. Rates are computed from the difference between two snapshots.
 *
 * @param traffic the message counts by node name and then by topic id
 */
record Counts(long nanos, Map<String, Map<Integer, Traffic>> traffic, PartitionCounts partitions) {

    record Key(String group, String topic, int partition) {
        static Key of(GroupReading group, PartitionReading partition) {
            return new Key(group.name(), partition.topic(), partition.index());
        }
    }

    /** Message rates per second. Topics and partitions without activity are omitted. */
    record Rates(Map<Integer, Traffic> topics, Map<Key, Double> consumed) {
        static final Rates NONE = new Rates(Map.of(), Map.of());
    }

    /**
     * Computes the rates since an earlier snapshot. Only nodes and groups that are in both snapshots are counted.
     * Otherwise the total count of a node or group that has just appeared would show up as a spike.
     */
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
