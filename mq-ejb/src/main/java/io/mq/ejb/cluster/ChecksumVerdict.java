package io.mq.ejb.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What comparing a replica's {@linkplain io.mq.core.state.AppliedChecksum checksums} with those of the others shows.
 *
 * @param index for a difference, the lowest at which one was seen; for an agreement, the highest that all of it covers
 * @param differing the nodes whose replicas differ from this one
 */
record ChecksumVerdict(Kind kind, long index, Set<String> differing) {

    enum Kind {
        /** No difference, and too few could be compared. */
        UNKNOWN,
        /** This replica is one of a majority that agrees. */
        CONFIRMED,
        /** A majority agrees, and differs from this replica. */
        DIVERGED,
        /** There is a difference, and no majority on either side. */
        DISPUTED
    }

    /**
     * @param own checksums by index
     * @param others the same of those other replicas that have answered, by node
     * @param replicas how many the shard has, this one included
     */
    static ChecksumVerdict of(
            NavigableMap<Long, Long> own, Map<String, NavigableMap<Long, Long>> others, int replicas) {
        Map<String, Long> differences = new TreeMap<>();
        others.forEach(
                (node, samples) -> firstDifference(own, samples).ifPresent(index -> differences.put(node, index)));
        Set<String> differing = differences.keySet();
        // An agreement counts only from where the difference was seen: before, it may hold for both sides.
        long from = differences.values().stream().min(Long::compare).orElse(0L);
        List<Long> agreements = agreements(
                own.tailMap(from, true),
                others.entrySet().stream()
                        .filter(other -> !differing.contains(other.getKey()))
                        .map(Map.Entry::getValue)
                        .toList());
        if (agreements.size() + 1 > replicas / 2) {
            long index = agreements.stream().min(Long::compare).orElse(0L);
            return new ChecksumVerdict(Kind.CONFIRMED, index, differing);
        }
        if (differing.isEmpty()) {
            return new ChecksumVerdict(Kind.UNKNOWN, 0, differing);
        }
        List<NavigableMap<Long, Long>> opponents =
                differing.stream().map(others::get).toList();
        boolean isOutvoted =
                opponents.stream().anyMatch(each -> agreements(each, opponents).size() > replicas / 2);
        return new ChecksumVerdict(isOutvoted ? Kind.DIVERGED : Kind.DISPUTED, from, differing);
    }

    /** The highest common index with each of those that show no difference. */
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
