package io.mq.cluster.ratis;

import io.mq.core.journal.Proposal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Forwards this node's proposals to a shard's leader on another node. Implementations are thread-safe. */
public interface ProposalRoute {

    /**
     * Returns the peer id of the shard's leader, if known. If the local replica is the leader, the result is empty
     * until that replica is ready to accept proposals.
     */
    Optional<String> leader();

    /**
     * Sends a proposal to a replica. Proposals to the same replica arrive in order. May block under back-pressure.
     *
     * @param leader the peer id of the receiving replica
     * @param proposal the result of {@link ForwardedProposal#encode}
     * @return the result of {@link ProposalOutcome#encoded}; the future fails if the outcome is unknown
     */
    CompletableFuture<byte[]> propose(String leader, byte[] proposal);

    /**
     * Returns whether this route may forward the proposal. If not, the proposal is submitted locally, where it is
     * rejected unless this node is the leader.
     */
    default boolean forwards(Proposal proposal) {
        return true;
    }

    /**
     * Returns whether publishes are forwarded over this route. If so, the leader notifies its followers of each commit
     * immediately, because a follower cannot acknowledge a publish until it learns of the commit. The notification
     * costs one extra heartbeat per entry.
     */
    default boolean forwardsPublishes() {
        return true;
    }
}
