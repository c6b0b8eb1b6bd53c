package io.mq.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the voters of each shard. It keeps the number of voters at the replication factor if there are enough nodes,
 * replaces voters that have been absent for too long, and makes each node a voter in about the same number of shards.
 *
 * <p>All other replicas are observers, which also hold all data, so a change of voters moves no data. If every proposal
 * is applied, the placement converges and no more proposals are made.
 */
public final class VoterPlacement {

    /**
     * The smallest imbalance that is corrected: one node must be a voter in this many more shards than another node.
     * Correcting a difference of one would only reverse it, so the two nodes would swap roles forever.
     */
    private static final int IMBALANCE_MIN = 2;

    private final int factor;
    private final Set<String> present;
    private final Set<String> eligible;
    private final Set<String> gone;
    private final SortedMap<String, ShardVoters> shards = new TreeMap<>();

    /** The number of shards in which each node is a voter. */
    private final Map<String, Integer> votes = new HashMap<>();

    private VoterPlacement(
            int factor, Set<String> present, Set<String> eligible, Set<String> gone, Collection<ShardVoters> shards) {
        this.factor = factor;
        this.present = present;
        this.eligible = eligible;
        this.gone = gone;
        shards.forEach(shard -> this.shards.put(shard.shard(), shard));
        shards.forEach(shard -> shard.voters().forEach(node -> votes.merge(node, 1, Integer::sum)));
    }

    /**
     * Computes the next voter changes. This is a pure function, and the order of its inputs does not matter.
     *
     * @param factor the desired number of voters per shard; at least 1
     * @param present the reachable nodes
     * @param eligible the reachable nodes that are eligible to become voters
     * @param gone the nodes that have been absent long enough to be replaced as voters
     * @return at most one change per shard, sorted by shard name; a leader is never demoted
     */
    public static List<VoterChange> propose(
            int factor, Set<String> present, Set<String> eligible, Set<String> gone, Collection<ShardVoters> shards) {
        VoterPlacement placement = new VoterPlacement(factor, present, eligible, gone, shards);
        List<VoterChange> changes = new ArrayList<>();
        placement.shards.values().forEach(shard -> placement.repair(shard).ifPresent(changes::add));
        if (changes.isEmpty()) {
            placement.rebalance().ifPresent(changes::add);
        }
        return changes;
    }

    /**
     * Returns the change that corrects the shard's number of voters or replaces a long-absent voter, if one is needed.
     */
    private Optional<VoterChange> repair(ShardVoters shard) {
        Optional<String> next = leastLoaded(shard.observers(), eligible);
        if (shard.voters().size() < factor) {
            return next.map(node -> change(shard, next, Optional.empty()));
        }
        if (shard.voters().size() > factor) {
            return voterToDemote(shard).map(node -> change(shard, Optional.empty(), Optional.of(node)));
        }
        Optional<String> lost = demotable(shard).stream().filter(gone::contains).findFirst();
        return lost.isPresent() && next.isPresent() ? Optional.of(change(shard, next, lost)) : Optional.empty();
    }

    private Optional<String> leastLoaded(SortedSet<String> nodes, Set<String> among) {
        return nodes.stream().filter(among::contains).min(Comparator.comparing(this::load));
    }

    /** Chooses the voter to demote. Prefers an absent node, and then the node that votes in the most shards. */
    private Optional<String> voterToDemote(ShardVoters shard) {
        return demotable(shard).stream()
                .min(Comparator.comparing((String node) -> present.contains(node))
                        .thenComparing(node -> -load(node)));
    }

    /** Returns the voters that may be demoted, which is all except the leader. */
    private static NavigableSet<String> demotable(ShardVoters shard) {
        NavigableSet<String> movable = new TreeSet<>(shard.voters());
        shard.leader().ifPresent(movable::remove);
        return movable;
    }

    private VoterChange change(ShardVoters shard, Optional<String> promoted, Optional<String> demoted) {
        promoted.ifPresent(node -> votes.merge(node, 1, Integer::sum));
        demoted.ifPresent(node -> votes.merge(node, -1, Integer::sum));
        return new VoterChange(shard.shard(), promoted, demoted);
    }

    private int load(String node) {
        return votes.getOrDefault(node, 0);
    }

    /**
     * Returns the swap of a voter and an observer that improves the balance most. A node's load is the number of shards
     * in which it votes. Each swap reduces the sum of the squared loads, so repeated calls converge.
     */
    private Optional<VoterChange> rebalance() {
        Optional<VoterChange> best = Optional.empty();
        int bestGain = IMBALANCE_MIN - 1;
        for (ShardVoters shard : shards.values()) {
            Optional<String> from = demotable(shard).stream().max(Comparator.comparing(this::load));
            Optional<String> to = leastLoaded(shard.observers(), eligible);
            boolean isFullyAvailable = shard.leader().isPresent() && present.containsAll(shard.voters());
            if (isFullyAvailable
                    && from.isPresent()
                    && to.isPresent()
                    && load(from.get()) - load(to.get()) > bestGain) {
                bestGain = load(from.get()) - load(to.get());
                best = Optional.of(new VoterChange(shard.shard(), to, from));
            }
        }
        return best;
    }
}
