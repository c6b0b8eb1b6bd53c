package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.ratis.RatisNode;
import io.mq.cluster.rollback.RollbackDetector;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;

/**
 * Gives a rolled-back node a new peer id, because it has forgotten votes and acknowledgements of the old one. No Raft
 * configuration lists the new id, so the node counts only after a leader has brought it up to date and added it.
 *
 * <p>Nothing is deleted: the Raft logs and segments are those of a replica that is merely behind. The only write is the
 * atomic one of the identity, and a failed step is repeated. Confined to one thread, except for {@link #isActive}.
 */
final class RollbackRecovery {

    static final String PROBLEM =
            "this node's data directory was rolled back to an older copy, so the node does not vote until it has caught up as a new replica. That happens by itself once a majority of the voters runs without it; if too few nodes still have their current data, stop all nodes, run 'mq recover --data-dir DIR' on the one with the newest data, and start the others with empty data directories";

    private static final Logger LOG = System.getLogger(RollbackRecovery.class.getName());

    /** Makes an identity durable and announces it. */
    @FunctionalInterface
    interface IdentityChange {
        void adopt(ClusterIdentity next) throws IOException;
    }

    private final RollbackDetector detector;
    private final RemovalDetector removal;
    private final RatisNode ratis;
    private final List<ReplicaMaintenance> shards;
    private final IdentityChange change;

    /** The new identity, until Ratis runs with it. */
    private volatile Optional<ClusterIdentity> pending = Optional.empty();

    RollbackRecovery(
            RollbackDetector detector,
            RemovalDetector removal,
            RatisNode ratis,
            List<ReplicaMaintenance> shards,
            IdentityChange change) {
        this.detector = detector;
        this.removal = removal;
        this.ratis = ratis;
        this.shards = shards;
        this.change = change;
    }

    /** Starts or continues the change of the peer id, if one is needed. */
    void step(ClusterIdentity current) throws IOException {
        // A member without a Raft log has its own advice. Its other files may be incomplete too.
        if (pending.isEmpty() && shards.stream().anyMatch(ReplicaMaintenance::hasReplica)) {
            findEvidence(current.peerId()).ifPresent(evidence -> begin(current, evidence));
        }
        if (pending.isEmpty()) {
            return;
        }
        ClusterIdentity next = pending.get();
        shards.forEach(ReplicaMaintenance::clearLeader);
        try {
            if (!next.equals(current)) {
                change.adopt(next);
            }
        } finally {
            ratis.suspend();
        }
        if (shards.stream().noneMatch(ReplicaMaintenance::isFetchingSnapshot)) {
            detector.continueAs(next.peerId());
            ratis.resumeAs(next.peerId());
            pending = Optional.empty();
        }
    }

    private Optional<String> findEvidence(String peerId) {
        return removal.isReplaced(peerId)
                ? Optional.of("the cluster has already replaced replica " + peerId)
                : detector.witness().map(peer -> "%s remembers a later state of replica %s".formatted(peer, peerId));
    }

    private void begin(ClusterIdentity current, String evidence) {
        pending = Optional.of(current.afterRollback());
        LOG.log(
                Level.WARNING,
                "The data directory was rolled back: {0}. This node keeps its files, and does not vote until it has rejoined as {1}",
                evidence,
                pending.get().peerId());
    }

    /** Returns whether Ratis is stopped for the change of the peer id. */
    boolean isActive() {
        return pending.isPresent();
    }

    /** Returns whether the node may ask to join a shard. A rollback must not bring back a node that was removed. */
    static boolean mayJoin(ClusterIdentity self, String shard, List<PeerStates.Sample> others) {
        if (!self.isRejoining()) {
            return self.standing() != Standing.MEMBER;
        }
        return PeerStates.statusAtLeader(others, shard, 0)
                .filter(status -> RemovalDetector.hasReplicaOn(self.nodeId(), status))
                .isPresent();
    }
}
