package io.mq.cluster.shard;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The result of comparing this replica's {@linkplain io.mq.core.state.AppliedChecksum checksums} with those of the
 * other replicas.
 *
 * @param index the log index that the result refers to. For a mismatch, this is the lowest index with different
 *     checksums. For a match, it is the index up to which all matching replicas were compared.
 * @param differing the nodes whose replicas differ from this replica
 */
record ChecksumComparison(Kind kind, long index, Set<String> differing) {

    enum Kind {
        /** No mismatch was found, but too few replicas could be compared. */
        UNKNOWN,
        /** This replica is part of a majority with matching checksums. */
        CONFIRMED,
        /** A majority of the replicas match each other but not this replica. */
        DIVERGED,
        /** Replicas differ, and neither side has a majority. */
        DISPUTED
    }

    /**
     * @param own this replica's checksums by log index
     * @param others the checksums of the other replicas that responded, by node id
     * @param replicas the number of replicas of the shard, including this replica
     */
    static ChecksumComparison of(
            NavigableMap<Long, Long> own, Map<String, NavigableMap<Long, Long>> others, int replicas) {
        Map<String, Long> differences = new TreeMap<>();
        others.forEach(
                (node, samples) -> firstDifference(own, samples).ifPresent(index -> differences.put(node, index)));
        Set<String> differing = differences.keySet();
        // Count only matches at or after the first mismatch. Before that index all replicas still agreed, so an earlier
        // match does not show that a replica agrees with this replica now.
        long from = differences.values().stream().min(Long::compare).orElse(0L);
        List<Long> agreements = agreements(
                own.tailMap(from, true),
                others.entrySet().stream()
                        .filter(other -> !differing.contains(other.getKey()))
                        .map(Map.Entry::getValue)
                        .toList());
        if (agreements.size() + 1 > replicas / 2) {
            long index = agreements.stream().min(Long::compare).orElse(0L);
            return new ChecksumComparison(Kind.CONFIRMED, index, differing);
        }
        if (differing.isEmpty()) {
            return new ChecksumComparison(Kind.UNKNOWN, 0, differing);
        }
        List<NavigableMap<Long, Long>> opponents =
                differing.stream().map(others::get).toList();
        boolean isOutvoted =
                opponents.stream().anyMatch(each -> agreements(each, opponents).size() > replicas / 2);
        return new ChecksumComparison(isOutvoted ? Kind.DIVERGED : Kind.DISPUTED, from, differing);
    }

    /**
     * Compares the checksums of one replica with those of each replica in {@code others}. The result has one element
     * per matching replica: the highest log index for which both replicas have a checksum.
     */
    private static List<Long> agreements(NavigableMap<Long, Long> one, Collection<NavigableMap<Long, Long>> others) {
        return others.stream()
                .filter(other -> firstDifference(one, other).isEmpty())
                .flatMap(other -> one.descendingKeySet().stream()
                        .filter(other::containsKey)
                        .limit(1))
                .toList();
    }

    private static Optional<Long> firstDifference(NavigableMap<Long, Long> one, NavigableMap<Long, Long> other) {
        return one.keySet().stream()
                .filter(index -> other.containsKey(index) && !other.get(index).equals(one.get(index)))
                .findFirst();
    }
}
