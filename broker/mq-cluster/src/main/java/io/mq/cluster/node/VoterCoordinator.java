package io.mq.cluster.node;

import io.mq.cluster.node.ReplicationMonitor.Findings;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.placement.ShardVoters;
import io.mq.cluster.placement.VoterChange;
import io.mq.cluster.placement.VoterPlacement;
import io.mq.cluster.placement.Zones;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Proposes changes to each shard's voters while this node is the cluster coordinator. {@link VoterPlacement} chooses
 * the changes, and the shard's leader commits them through Raft. On every node, it warns if a zone has the majority
 * of a shard's voters.
 *
 * <p>A leader itself replaces the voters that do not replicate, because such a voter may be the coordinator.
 *
 * <p>Confined to one thread, except for {@link #warnings}. Never blocks.
 */
final class VoterCoordinator {

    private static final Logger LOG = System.getLogger(VoterCoordinator.class.getName());

    /**
     * How long a voter may be unreachable or failing before an observer replaces it. This is enough time for a reboot.
     * There is no reason to wait longer: observers already have all data, so a replacement is cheap.
     */
    static final Duration REPLACE_AFTER = Duration.ofSeconds(30);

    /**
     * The minimum time between two requests to change voters. It is long enough for the earlier change to finish or
     * fail.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final int replicationFactor;
    private final Peers peers;
    private final BackgroundTask task;
    private final LongSupplier nanoClock;

    /** When each unreachable replica was first found to be unreachable, by peer id. */
    private final Map<String, Long> unreachableSince = new HashMap<>();

    /** The last announced zone of each replica, by peer id. It is kept while the replica is unreachable. */
    private final Map<String, String> knownZones = new HashMap<>();

    private final Map<String, Findings> findings = new TreeMap<>();

    private volatile List<String> warnings = List.of();

    private long askedNanos;

    VoterCoordinator(int replicationFactor, Peers peers, BackgroundTask task, LongSupplier nanoClock) {
        this.replicationFactor = replicationFactor;
        this.peers = peers;
        this.task = task;
        this.nanoClock = nanoClock;
        this.askedNanos = nanoClock.getAsLong() - INTERVAL.toNanos();
    }

    /**
     * Requests any voter changes that are needed.
     *
     * @param present the reachable nodes
     * @param shards this node's view of each shard, by shard name
     */
    void step(String self, List<NodeInfo> present, Map<String, ShardStatus> shards) {
        long now = nanoClock.getAsLong();
        Set<String> reachable = peersOf(present, node -> true);
        Set<String> replicas = shards.values().stream()
                .flatMap(shard -> shard.replicas().stream())
                .collect(Collectors.toSet());
        trackUnreachable(replicas, reachable, now);
        Zones zones = trackZones(replicas, present);
        updateWarnings(zones, shards);
        if (now - askedNanos < INTERVAL.toNanos()) {
            return;
        }
        for (VoterChange change : propose(self, present, zones, shards)) {
            askedNanos = now;
            Optional<String> leader = shards.get(change.shard()).leader();
            present.stream()
                    .filter(node -> leader.equals(Optional.of(node.peerId())))
                    .findFirst()
                    .ifPresent(node -> ask(node, change));
        }
    }

    private List<VoterChange> propose(
            String self, List<NodeInfo> present, Zones zones, Map<String, ShardStatus> shards) {
        List<ShardVoters> settled = shards.entrySet().stream()
                .filter(shard -> shard.getValue().isConfigurationCommitted())
                .map(shard -> voters(shard.getKey(), shard.getValue()))
                .toList();
        Set<String> failing = inAnyShard(Findings::failing);
        Set<String> working = peersOf(present, node -> !failing.contains(node.peerId()));
        Set<String> eligible = peersOf(present, node -> node.mayLead() && working.contains(node.peerId()));
        // The highest setting counts, or a coordinator that was added without it would demote voters.
        int factor = present.stream().mapToInt(NodeInfo::replicationFactor).reduce(replicationFactor, Math::max);
        List<VoterChange> replacements = new ArrayList<>();
        findings.forEach((shard, found) -> {
            if (!found.replaceable().isEmpty() && leads(self, shards.get(shard))) {
                VoterPlacement.propose(factor, zones, working, eligible, found.replaceable(), settled).stream()
                        .filter(change -> change.shard().equals(shard))
                        .forEach(replacements::add);
            }
        });
        if (!replacements.isEmpty() || !LeaderCoordinator.isCoordinator(self, present)) {
            return replacements;
        }
        Set<String> proven = new TreeSet<>(eligible);
        if (settled.stream().allMatch(shard -> shard.voters().size() >= factor)) {
            proven.removeAll(inAnyShard(Findings::onProbation));
        }
        return VoterPlacement.propose(factor, zones, working, proven, longUnreachable(nanoClock.getAsLong()), settled);
    }

    private static boolean leads(String nodeId, ShardStatus shard) {
        return shard != null && shard.leader().map(ClusterIdentity::nodeOf).equals(Optional.of(nodeId));
    }

    private Set<String> inAnyShard(Function<Findings, Set<String>> which) {
        return findings.values().stream().map(which).flatMap(Set::stream).collect(Collectors.toSet());
    }

    void setFindings(String shard, Findings found) {
        findings.put(shard, found);
    }

    private static Set<String> peersOf(List<NodeInfo> nodes, Predicate<NodeInfo> which) {
        return nodes.stream().filter(which).map(NodeInfo::peerId).collect(Collectors.toSet());
    }

    /** Returns a warning for each zone that has the majority of a shard's voters. */
    List<String> warnings() {
        return warnings;
    }

    private Zones trackZones(Set<String> replicas, List<NodeInfo> present) {
        present.forEach(node -> knownZones.put(node.peerId(), node.addresses().zone()));
        knownZones.keySet().retainAll(replicas);
        return new Zones(knownZones);
    }

    private void updateWarnings(Zones zones, Map<String, ShardStatus> shards) {
        Map<String, List<String>> shardsByZone = new TreeMap<>();
        shards.forEach((name, shard) -> zones.findMajority(shard.voters())
                .ifPresent(zone -> shardsByZone
                        .computeIfAbsent(zone, key -> new ArrayList<>())
                        .add(name)));
        List<String> next = shardsByZone.entrySet().stream()
                .map(zone -> warning(zone.getKey(), zone.getValue()))
                .toList();
        next.stream().filter(text -> !warnings.contains(text)).forEach(text -> LOG.log(Level.WARNING, text));
        warnings = next;
    }

    private static String warning(String zone, List<String> shards) {
        return "zone '%s' has the majority of the voters of %s %s, which would not survive the loss of that zone; spread the nodes evenly over at least three zones"
                .formatted(zone, shards.size() == 1 ? "shard" : "shards", String.join(", ", shards));
    }

    private void trackUnreachable(Set<String> replicas, Set<String> reachable, long now) {
        unreachableSince.keySet().removeIf(peer -> reachable.contains(peer) || !replicas.contains(peer));
        replicas.stream()
                .filter(peer -> !reachable.contains(peer))
                .forEach(peer -> unreachableSince.putIfAbsent(peer, now));
    }

    private Set<String> longUnreachable(long now) {
        return unreachableSince.entrySet().stream()
                .filter(each -> now - each.getValue() >= REPLACE_AFTER.toNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static ShardVoters voters(String name, ShardStatus shard) {
        return new ShardVoters(name, new TreeSet<>(shard.voters()), new TreeSet<>(shard.observers()), shard.leader());
    }

    private void ask(NodeInfo leader, VoterChange change) {
        LOG.log(
                Level.INFO,
                "Asking node {0} to change the voters of shard {1}: promote {2}, demote {3}",
                leader.nodeId(),
                change.shard(),
                change.promoted().orElse("none"),
                change.demoted().orElse("none"));
        NodeRequest request = new NodeRequest.ChangeVoters(change.shard(), change.promoted(), change.demoted());
        task.start(
                "changing the voters of shard " + change.shard(),
                () -> LeaderCoordinator.request(peers, leader, request, INTERVAL));
    }
}
