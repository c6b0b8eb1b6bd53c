package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects that this node was removed from the cluster while it was unreachable. Leaders do not contact a removed node,
 * so all that the node notices is that its shards have no leader. Whenever a shard has no known leader, this class
 * therefore asks the other nodes whether this node is still a member. Confined to one thread.
 */
final class RemovalDetector {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Peers peers;
    private final Duration timeout;
    private final LongSupplier nanoClock;

    private long lastPollNanos;

    /** Whether another node has confirmed the removal. Volatile, because responses arrive on other threads. */
    private volatile boolean isRemoved;

    /** A peer id of this node that a leader has replaced with another one, or an empty string. */
    private volatile String replacedPeerId = "";

    RemovalDetector(Peers peers, ElectionTimeout election, LongSupplier nanoClock) {
        this.peers = peers;
        this.timeout = election.extend(TIMEOUT);
        this.nanoClock = nanoClock;
        this.lastPollNanos = nanoClock.getAsLong();
    }

    /**
     * Polls the other nodes if a poll is due. The result appears later in {@link #isRemoved}.
     *
     * @param leaderlessShards the joined shards whose leader this node does not know
     */
    void step(ClusterIdentity self, List<NodeInfo> members, Set<String> leaderlessShards) {
        long now = nanoClock.getAsLong();
        if (leaderlessShards.isEmpty() || now - lastPollNanos < INTERVAL.toNanos()) {
            return;
        }
        lastPollNanos = now;
        byte[] request = new NodeRequest.AskState().encoded();
        for (NodeInfo member : members) {
            if (!member.nodeId().equals(self.nodeId())) {
                var unused = peers.ask(member.nodeId(), request, timeout)
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .thenAccept(answer ->
                                settledLeaders(answer, leaderlessShards).forEach(shard -> check(self, shard)));
            }
        }
    }

    private void check(ClusterIdentity self, ShardStatus atLeader) {
        if (!hasReplicaOn(self.nodeId(), atLeader)) {
            isRemoved = true;
        } else if (self.standing() == Standing.MEMBER && !atLeader.replicas().contains(self.peerId())) {
            replacedPeerId = self.peerId();
        }
    }

    /**
     * Returns the shards in another node's response that can prove a removal. The responding node must lead the shard,
     * and its Raft configuration must be committed, because an uncommitted removal may still be undone.
     */
    private static List<ShardStatus> settledLeaders(byte[] answer, Set<String> leaderlessShards) {
        try {
            NodeState state = NodeState.decode(answer);
            return leaderlessShards.stream()
                    .flatMap(name -> state.shard(name).stream())
                    .filter(shard -> shard.isLeading() && shard.isConfigurationCommitted())
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /**
     * Returns whether a shard may still need this node's vote. A node is removed from one shard after another, and each
     * removal needs a majority of the old voters too.
     */
    static boolean isStillNeeded(NodeInfo self, List<NodeInfo> members, List<PeerStates.Sample> others) {
        List<String> rest = members.stream()
                .map(NodeInfo::peerId)
                .filter(peer -> !peer.equals(self.peerId()))
                .toList();
        return others.isEmpty()
                || PeerStates.newestShards(others).values().stream()
                        .anyMatch(shard -> !shard.isConfigurationCommitted()
                                || (shard.voters().contains(self.peerId()) && !shard.isMajority(rest)));
    }

    static boolean hasReplicaOn(String nodeId, ShardStatus shard) {
        return shard.replicas().stream().map(ClusterIdentity::nodeOf).anyMatch(nodeId::equals);
    }

    /** Returns whether the node is still a member, but has since joined with other data than that of this peer id. */
    boolean isReplaced(String peerId) {
        return replacedPeerId.equals(peerId);
    }

    boolean isRemoved() {
        return isRemoved;
    }
}
