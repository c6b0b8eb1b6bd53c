package io.mq.cluster.peer;

import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.file.FsyncLatency;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Polls the other nodes' states in the background. They tell this node what its own replicas cannot: Ratis learns of a
 * new leader only after it has fsynced the new term, and a follower does not know how far the others have come.
 *
 * <p>Confined to one thread, except for {@link #reachesAll}. Never waits for a response.
 */
public final class PeerStates {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The interval while this node's disk is slow, because clients then wait for its decision. */
    private static final Duration URGENT_INTERVAL = Duration.ofMillis(200);

    /** How long a response is awaited and then used. A busy node may take seconds to respond. */
    private static final Duration LIFETIME = Duration.ofSeconds(5);

    /**
     * Another node's response.
     *
     * @param ownDisk this node's latency when it sent the request, for a comparison at the same moment
     */
    public record Sample(String peerId, NodeState state, long askedNanos, FsyncLatency ownDisk) {}

    private final Peers peers;
    private final LongSupplier nanoClock;
    private final Map<String, Sample> samples = new ConcurrentHashMap<>();
    private final PeriodicPoll poll;

    private volatile boolean reachesAll;

    public PeerStates(Peers peers, LongSupplier nanoClock) {
        this.peers = peers;
        this.nanoClock = nanoClock;
        this.poll = new PeriodicPoll(nanoClock.getAsLong());
    }

    /** Sends the requests that are due, and returns the latest responses of the other reachable members. */
    public List<Sample> poll(NodeInfo self, List<NodeInfo> members, FsyncLatency ownDisk) {
        long now = nanoClock.getAsLong();
        poll.step(now, ownDisk.isSlow() ? URGENT_INTERVAL : INTERVAL, self, members, node -> ask(node, now, ownDisk));
        samples.keySet().retainAll(members.stream().map(NodeInfo::peerId).toList());
        samples.values().removeIf(sample -> now - sample.askedNanos > LIFETIME.toNanos());
        reachesAll = samples.values().stream()
                        .filter(sample -> now - sample.askedNanos < 2 * INTERVAL.toNanos())
                        .count()
                >= members.size() - 1;
        return List.copyOf(samples.values());
    }

    /** Returns whether all other members have responded to one of the last two polls. */
    public boolean reachesAll() {
        return reachesAll;
    }

    private CompletableFuture<Void> ask(NodeInfo node, long now, FsyncLatency ownDisk) {
        return NodePoll.ask(peers, node, new NodeRequest.AskState(), LIFETIME, NodeState::decode)
                .thenAccept(state -> samples.put(node.peerId(), new Sample(node.peerId(), state, now, ownDisk)));
    }

    /** Returns the id of a follower with a full disk that the shard's majority needs. A leader guards its own disk. */
    public static Optional<String> findFullVoter(List<Sample> samples, List<NodeInfo> members, ShardStatus shard) {
        List<String> full = samples.stream()
                .filter(sample -> sample.state.isDiskFull() && shard.roleOf(sample.peerId) == Role.FOLLOWER)
                .map(Sample::peerId)
                .toList();
        List<String> rest = members.stream()
                .map(NodeInfo::peerId)
                .filter(peer -> !full.contains(peer))
                .toList();
        return shard.isMajority(rest)
                ? Optional.empty()
                : full.stream().map(ClusterIdentity::nodeOf).findFirst();
    }

    /** Returns the most recent status of each shard, by shard name. */
    public static Map<String, ShardStatus> newestShards(List<Sample> samples) {
        return samples.stream()
                .flatMap(sample -> sample.state.shards().entrySet().stream())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, Map.Entry::getValue, BinaryOperator.maxBy(ShardStatus.BY_RECENCY)));
    }

    /** Returns the response of the node that leads a shard, unless its term is older than {@code termMin}. */
    public static Optional<Sample> ofLeader(List<Sample> samples, String shard, long termMin) {
        return samples.stream()
                .filter(sample -> sample.state
                        .shard(shard)
                        .filter(ShardStatus::isLeading)
                        .filter(status -> status.term() >= termMin)
                        .isPresent())
                .max(Comparator.comparingLong(
                        sample -> sample.state.shards().get(shard).term()));
    }

    /** Like {@link #ofLeader}, and returns the shard as that leader sees it. */
    public static Optional<ShardStatus> statusAtLeader(List<Sample> samples, String shard, long termMin) {
        return ofLeader(samples, shard, termMin).flatMap(leader -> leader.state.shard(shard));
    }
}
