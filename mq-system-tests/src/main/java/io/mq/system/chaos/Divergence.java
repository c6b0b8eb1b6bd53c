package io.mq.system.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares what the nodes have in their files, where it must be the same, byte for byte. */
final class Divergence {

    private Divergence() {}

    /**
     * Compares all nodes, which must not run.
     *
     * @param nodes their data directories
     * @param acknowledgedEnds for each partition, up to where every node must have it
     * @param wholeTopics other topics, of which every node must have everything
     * @return how many logs, side logs included, had batches to compare
     */
    static int find(List<Path> nodes, List<Long> acknowledgedEnds, List<String> wholeTopics, Findings findings)
            throws IOException {
        for (int partition = 0; partition < acknowledgedEnds.size(); partition++) {
            for (Path node : nodes) {
                long end = new ReplicaFiles(node, Workload.TOPIC).end(partition);
                if (end < acknowledgedEnds.get(partition)) {
                    findings.divergent(
                            1,
                            "partition %d ends at %d in %s, %d was acknowledged"
                                    .formatted(partition, end, node, acknowledgedEnds.get(partition)));
                }
            }
        }
        int compared = compareLogs(nodes, Workload.TOPIC, false, findings);
        for (String topic : wholeTopics) {
            compared += compareLogs(nodes, topic, true, findings);
        }
        return compared;
    }

    private static int compareLogs(List<Path> nodes, String topic, boolean isWhole, Findings findings)
            throws IOException {
        Set<String> logs = new TreeSet<>();
        for (Path node : nodes) {
            logs.addAll(new ReplicaFiles(node, topic).logs());
        }
        int compared = 0;
        for (String log : logs) {
            List<SortedMap<Long, Integer>> replicas = new ArrayList<>();
            for (Path node : nodes) {
                replicas.add(new ReplicaFiles(node, topic).checksums(log));
            }
            List<SortedMap<Long, Integer>> common = isWhole ? replicas : overlap(replicas);
            compare(topic + "/" + log, common, findings);
            compared += common.get(0).isEmpty() ? 0 : 1;
        }
        return compared;
    }

    /** The batches from the highest beginning of any replica to the lowest end: each node deletes files in its own time. */
    private static List<SortedMap<Long, Integer>> overlap(List<SortedMap<Long, Integer>> replicas) {
        if (replicas.stream().anyMatch(SortedMap::isEmpty)) {
            return List.of(new TreeMap<>());
        }
        long from = replicas.stream().mapToLong(SortedMap::firstKey).max().orElseThrow();
        long to = replicas.stream().mapToLong(SortedMap::lastKey).min().orElseThrow();
        List<SortedMap<Long, Integer>> common = new ArrayList<>();
        replicas.forEach(replica -> common.add(from <= to ? replica.subMap(from, to + 1) : new TreeMap<>()));
        return common;
    }

    private static void compare(String log, List<SortedMap<Long, Integer>> common, Findings findings) {
        SortedMap<Long, Integer> first = common.get(0);
        for (SortedMap<Long, Integer> other : common.subList(1, common.size())) {
            Set<Long> offsets = new HashSet<>(first.keySet());
            offsets.addAll(other.keySet());
            List<Long> different = offsets.stream()
                    .filter(offset ->
                            !first.containsKey(offset) || !first.get(offset).equals(other.get(offset)))
                    .sorted()
                    .toList();
            if (!different.isEmpty()) {
                findings.divergent(
                        different.size(),
                        "%s: %d batches differ between two nodes, the first at offset %d"
                                .formatted(log, different.size(), different.get(0)));
            }
        }
    }
}
