package io.mq.core.delivery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A sticky, balanced partition assignor. The members' partition counts differ by at most one. Each member keeps its
 * current partitions up to its share, and only the remaining partitions are reassigned.
 */
final class StickyAssignor {

    private StickyAssignor() {}

    /**
     * Computes the new owner of each partition. This is a pure function.
     *
     * @param members the members in join order; earlier members get the larger shares
     * @param partitions the number of partitions
     * @param present the current owners; owners that are not in {@code members} are ignored
     * @return the owner of each partition, or an empty map if there are no members
     */
    static <M> Map<Integer, M> balance(List<M> members, int partitions, Map<Integer, M> present) {
        Map<Integer, M> owners = new TreeMap<>();
        if (members.isEmpty()) {
            return owners;
        }
        int share = partitions / members.size();
        int largerShares = partitions % members.size();
        Map<M, Integer> counts = new HashMap<>();
        Map<M, List<Integer>> holdings = byOwner(present, partitions);
        for (M member : members) {
            List<Integer> held = holdings.getOrDefault(member, List.of());
            int quota = share;
            if (held.size() > share && largerShares > 0) {
                quota++;
                largerShares--;
            }
            List<Integer> kept = held.subList(0, Math.min(quota, held.size()));
            kept.forEach(partition -> owners.put(partition, member));
            counts.put(member, kept.size());
        }
        assignRemaining(members, partitions, share, largerShares, owners, counts);
        return owners;
    }

    /** Returns the partitions of each owner, in ascending order. */
    static <M> Map<M, List<Integer>> byOwner(Map<Integer, M> owners, int partitions) {
        Map<M, List<Integer>> held = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            M owner = owners.get(partition);
            if (owner != null) {
                held.computeIfAbsent(owner, first -> new ArrayList<>()).add(partition);
            }
        }
        return held;
    }

    private static <M> void assignRemaining(
            List<M> members,
            int partitions,
            int share,
            int largerShares,
            Map<Integer, M> owners,
            Map<M, Integer> counts) {
        int larger = largerShares;
        int next = 0;
        for (int partition = 0; partition < partitions; partition++) {
            if (owners.containsKey(partition)) {
                continue;
            }
            while (counts.get(members.get(next)) >= share + (larger > 0 ? 1 : 0)) {
                next++;
            }
            M member = members.get(next);
            int count = counts.merge(member, 1, Integer::sum);
            if (count > share) {
                larger--;
                next++;
            }
            owners.put(partition, member);
        }
    }
}
