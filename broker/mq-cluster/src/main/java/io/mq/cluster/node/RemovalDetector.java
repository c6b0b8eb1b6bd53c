package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.PeerStates.Sample;
import io.mq.cluster.ratis.ShardStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Detects that this node was removed from the cluster while it was unreachable. Leaders do not contact a removed node,
 * so all that the node notices is that its shards have no leader. Whenever a shard has no known leader, this class
 * therefore looks for this node in the other nodes' states. Confined to one thread.
 */
final class RemovalDetector {

    private final LongSupplier nanoClock;

    /** When each joined shard lost its leader. An earlier sample may date from before this node had joined. */
    private final Map<String, Long> leaderlessNanos = new HashMap<>();

    private boolean isRemoved;

    /** A peer id of this node that a leader has replaced with another one, or an empty string. */
    private String replacedPeerId = "";

    RemovalDetector(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** @param own the status of this node's replica of the shard; empty if its Raft log is closed */
    void step(ClusterIdentity self, String shard, Optional<ShardStatus> own, List<Sample> others) {
        boolean hasJoined = self.standing() == Standing.MEMBER
                || self.isRejoining()
                || own.filter(status -> status.hasAdded(self.peerId())).isPresent();
        boolean isLed = own.filter(status -> status.replicas().contains(self.peerId()))
                .flatMap(ShardStatus::leader)
                .isPresent();
        if (!hasJoined || isLed) {
            leaderlessNanos.remove(shard);
            return;
        }
        long since = leaderlessNanos.computeIfAbsent(shard, name -> nanoClock.getAsLong());
        List<Sample> recent =
                others.stream().filter(other -> other.askedNanos() - since > 0).toList();
        // An uncommitted removal may still be undone.
        PeerStates.statusAtLeader(recent, shard, 0)
                .filter(ShardStatus::isConfigurationCommitted)
                .ifPresent(atLeader -> check(self, atLeader));
    }

    private void check(ClusterIdentity self, ShardStatus atLeader) {
        if (!hasReplicaOn(self.nodeId(), atLeader)) {
            isRemoved = true;
        } else if (self.standing() == Standing.MEMBER && !atLeader.replicas().contains(self.peerId())) {
            replacedPeerId = self.peerId();
        }
    }

    /**
     * Returns whether a shard may still need this node's vote. A node is removed from one shard after another, and each
     * removal needs a majority of the old voters too.
     */
    static boolean isStillNeeded(NodeInfo self, List<NodeInfo> members, List<Sample> others) {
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
