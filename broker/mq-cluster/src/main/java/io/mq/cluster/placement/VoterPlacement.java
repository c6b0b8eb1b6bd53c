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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses the voters of each shard. It keeps the number of voters at the replication factor if there are enough nodes,
 * replaces voters that have been absent for too long, and spreads the voters evenly over the zones. As far as the zones
 * allow, it makes each node a voter in about the same number of shards.
 *
 * <p>All other replicas are observers, which also hold all data, so a change of voters moves no data. If every proposal
 * is applied, the placement converges and no more proposals are made: each swap either reduces the number of voter
 * pairs that share a zone, or keeps that number and reduces the sum of the squared loads.
 */
public final class VoterPlacement {

    /**
     * The smallest imbalance that is corrected: one node must be a voter in this many more shards than another node.
     * Correcting a difference of one would only reverse it, so the two nodes would swap roles forever.
     */
    private static final int IMBALANCE_MIN = 2;

    private final int factor;
    private final Zones zones;
    private final Set<String> present;
    private final Set<String> eligible;
    private final Set<String> gone;
    private final SortedMap<String, ShardVoters> shards = new TreeMap<>();

    /** The number of shards in which each node is a voter. */
    private final Map<String, Integer> votes = new HashMap<>();

    private VoterPlacement(
            int factor,
            Zones zones,
            Set<String> present,
            Set<String> eligible,
            Set<String> gone,
            Collection<ShardVoters> shards) {
        this.factor = factor;
        this.zones = zones;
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
            int factor,
            Zones zones,
            Set<String> present,
            Set<String> eligible,
            Set<String> gone,
            Collection<ShardVoters> shards) {
        VoterPlacement placement = new VoterPlacement(factor, zones, present, eligible, gone, shards);
        List<VoterChange> changes = new ArrayList<>();
        for (ShardVoters shard : placement.shards.values()) {
            placement.repair(shard).or(() -> placement.spread(shard)).ifPresent(changes::add);
        }
        if (changes.isEmpty()) {
            placement.rebalance().ifPresent(changes::add);
        }
        return changes;
    }

    /**
     * Returns the change that corrects the shard's number of voters or replaces a long-absent voter, if one is needed.
     */
    private Optional<VoterChange> repair(ShardVoters shard) {
        if (shard.voters().size() < factor) {
            return observerToPromote(shard, shard.voters())
                    .map(node -> change(shard, Optional.of(node), Optional.empty()));
        }
        if (shard.voters().size() > factor) {
            return voterToDemote(shard).map(node -> change(shard, Optional.empty(), Optional.of(node)));
        }
        return demotable(shard).stream()
                .filter(gone::contains)
                .findFirst()
                .flatMap(lost -> bestSwap(shard, lost))
                .map(this::change);
    }

    /** Chooses the observer to join the given voters. Prefers the zone with the fewest voters, then the lowest load. */
    private Optional<String> observerToPromote(ShardVoters shard, Set<String> voters) {
        return shard.observers().stream()
                .filter(eligible::contains)
                .min(Comparator.comparingLong((String node) -> zones.neighbours(node, voters))
                        .thenComparingInt(this::load));
    }

    /** Chooses the voter to demote. Prefers an absent node, then the zone with the most voters, then the highest load. */
    private Optional<String> voterToDemote(ShardVoters shard) {
        return demotable(shard).stream()
                .min(Comparator.comparing((String node) -> present.contains(node))
                        .thenComparingLong(node -> -zones.neighbours(node, shard.voters()))
                        .thenComparingInt(node -> -load(node)));
    }

    /** Returns the voters that may be demoted, which is all except the leader. */
    private static NavigableSet<String> demotable(ShardVoters shard) {
        NavigableSet<String> movable = new TreeSet<>(shard.voters());
        shard.leader().ifPresent(movable::remove);
        return movable;
    }

    private VoterChange change(Swap swap) {
        return change(swap.shard(), Optional.of(swap.promoted()), Optional.of(swap.demoted()));
    }

    private VoterChange change(ShardVoters shard, Optional<String> promoted, Optional<String> demoted) {
        promoted.ifPresent(node -> votes.merge(node, 1, Integer::sum));
        demoted.ifPresent(node -> votes.merge(node, -1, Integer::sum));
        return new VoterChange(shard.shard(), promoted, demoted);
    }

    /** Returns the number of shards in which the node votes. */
    private int load(String node) {
        return votes.getOrDefault(node, 0);
    }

    /** Returns the swap that improves the shard's spread over the zones most. */
    private Optional<VoterChange> spread(ShardVoters shard) {
        return swaps(shard)
                .filter(swap -> swap.zoneGain() > 0)
                .max(Comparator.comparingLong(Swap::zoneGain).thenComparingInt(Swap::loadGain))
                .map(this::change);
    }

    /** Returns the swap that improves the balance most without worsening the spread over the zones. */
    private Optional<VoterChange> rebalance() {
        return shards.values().stream()
                .flatMap(this::swaps)
                .filter(swap -> swap.zoneGain() == 0 && swap.loadGain() >= IMBALANCE_MIN)
                .max(Comparator.comparingInt(Swap::loadGain))
                .map(this::change);
    }

    /** Returns the best swap for each demotable voter, or none while the leader or a voter is missing. */
    private Stream<Swap> swaps(ShardVoters shard) {
        boolean isFullyAvailable = shard.leader().isPresent() && present.containsAll(shard.voters());
        return isFullyAvailable
                ? demotable(shard).stream().flatMap(voter -> bestSwap(shard, voter).stream())
                : Stream.empty();
    }

    private Optional<Swap> bestSwap(ShardVoters shard, String demoted) {
        Set<String> remaining = new TreeSet<>(shard.voters());
        remaining.remove(demoted);
        return observerToPromote(shard, remaining)
                .map(promoted -> new Swap(
                        shard,
                        promoted,
                        demoted,
                        zones.neighbours(demoted, remaining) - zones.neighbours(promoted, remaining),
                        load(demoted) - load(promoted)));
    }

    /**
     * An exchange of roles between an observer and a voter.
     *
     * @param zoneGain how many fewer pairs of voters share a zone afterwards
     * @param loadGain by how much the voter's load exceeds the observer's
     */
    private record Swap(ShardVoters shard, String promoted, String demoted, long zoneGain, int loadGain) {}
}
