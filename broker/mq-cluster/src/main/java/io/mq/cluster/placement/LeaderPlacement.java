package io.mq.cluster.placement;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Distributes shard leaders over the nodes as evenly as the replica placement allows. An eligible leader is moved only
 * if that improves the balance. Once all nominations have taken effect, another run yields no further nominations.
 *
 * <p>A move passes the leadership of one shard to another voter of that shard, and the algorithm looks for chains of
 * moves. For example, node A leads three shards and node C leads one, but C is not a voter in any of A's shards. A can
 * then pass a shard to B, while B passes another shard to C. A chain improves the balance if its first node leads at
 * least two more shards than its last node. The distribution is optimal when there is no such chain. See Harvey,
 * Ladner, Lovász and Tamir, "Semi-matchings for bipartite graphs and load balancing", Journal of Algorithms 59 (2006).
 */
public final class LeaderPlacement {

    /** The nodes that are eligible to lead. */
    private final SortedSet<String> nodes;

    private final SortedMap<String, ShardReplicas> shards = new TreeMap<>();

    /** The planned leader of each shard, by shard name. */
    private final SortedMap<String, String> leaders = new TreeMap<>();

    /** The number of shards that each node leads in the plan. */
    private final Map<String, Integer> loads = new HashMap<>();

    private LeaderPlacement(Collection<String> nodes, Collection<ShardReplicas> shards) {
        this.nodes = new TreeSet<>(nodes);
        shards.forEach(shard -> this.shards.put(shard.shard(), shard));
        nodes.forEach(node -> loads.put(node, 0));
    }

    /**
     * Computes the leader changes needed to balance the cluster. This is a pure function, and the order of its inputs
     * does not matter.
     *
     * @param present the reachable nodes
     * @param draining the reachable nodes that must not lead, because they are about to stop or their disk is full
     * @return at most one nomination per shard, sorted by shard name; none for a shard without an eligible replica
     */
    public static List<Nomination> nominate(
            Set<String> present, Set<String> draining, Collection<ShardReplicas> shards) {
        SortedSet<String> eligible = new TreeSet<>(present);
        eligible.removeAll(draining);
        LeaderPlacement placement = new LeaderPlacement(eligible, shards);
        placement.keepLeaders();
        placement.assignLeaderless();
        placement.rebalance();
        return placement.nominations(present);
    }

    private void keepLeaders() {
        for (ShardReplicas shard : shards.values()) {
            shard.leader().filter(candidates(shard)::contains).ifPresent(leader -> assign(shard.shard(), leader));
        }
    }

    private void assignLeaderless() {
        for (ShardReplicas shard : shards.values()) {
            if (!leaders.containsKey(shard.shard())) {
                candidates(shard).stream()
                        .min(Comparator.comparing(loads::get))
                        .ifPresent(node -> assign(shard.shard(), node));
            }
        }
    }

    private NavigableSet<String> candidates(ShardReplicas shard) {
        NavigableSet<String> candidates = new TreeSet<>(shard.nodes());
        candidates.retainAll(nodes);
        return candidates;
    }

    private void assign(String shard, String node) {
        String before = leaders.put(shard, node);
        if (before != null) {
            loads.merge(before, -1, Integer::sum);
        }
        loads.merge(node, 1, Integer::sum);
    }

    /**
     * Moves leaders until the distribution is optimal. The loop terminates because each chain of moves reduces the sum
     * of the squared loads.
     */
    private void rebalance() {
        while (nodes.stream().anyMatch(this::moveLeaderOff)) {
            // The loop condition does the work. After each move it starts over with all nodes, because one move can
            // make another move possible.
        }
    }

    /**
     * Reduces the number of shards that the node {@code loaded} leads by one, using the shortest chain of leadership
     * transfers. The chain must end at a node that leads at least two fewer shards than {@code loaded}. Returns false
     * if there is no such chain.
     */
    private boolean moveLeaderOff(String loaded) {
        Map<String, Nomination> reachedBy = new HashMap<>();
        Queue<String> reached = new ArrayDeque<>(List.of(loaded));
        while (!reached.isEmpty()) {
            String node = reached.remove();
            if (loads.get(node) <= loads.get(loaded) - 2) {
                move(node, loaded, reachedBy);
                return true;
            }
            for (ShardReplicas shard : ledBy(node)) {
                for (String next : candidates(shard)) {
                    if (!next.equals(loaded) && !reachedBy.containsKey(next)) {
                        reachedBy.put(next, new Nomination(shard.shard(), next, true));
                        reached.add(next);
                    }
                }
            }
        }
        return false;
    }

    private List<ShardReplicas> ledBy(String node) {
        return shards.values().stream()
                .filter(shard -> node.equals(leaders.get(shard.shard())))
                .toList();
    }

    private void move(String end, String start, Map<String, Nomination> reachedBy) {
        String node = end;
        while (!node.equals(start)) {
            String shard = reachedBy.get(node).shard();
            String before = leaders.get(shard);
            assign(shard, node);
            node = before;
        }
    }

    private List<Nomination> nominations(Set<String> present) {
        List<Nomination> nominations = new ArrayList<>();
        leaders.forEach((name, node) -> {
            ShardReplicas shard = shards.get(name);
            if (!shard.leader().equals(Optional.of(node))) {
                boolean isHandover = shard.leader().filter(present::contains).isPresent();
                nominations.add(new Nomination(name, node, isHandover));
            }
        });
        return nominations;
    }
}
