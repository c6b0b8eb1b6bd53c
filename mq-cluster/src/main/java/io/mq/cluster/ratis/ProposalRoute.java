package io.mq.cluster.ratis;

import io.mq.core.journal.Proposal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Forwards this node's proposals to a shard's leader on another node. Implementations are thread-safe. */
public interface ProposalRoute {

    /**
     * Returns the leader known to this node. The local replica is returned only once it is ready to accept proposals.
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

    /** Returns whether a proposal may be forwarded. Other proposals are rejected unless this node is the leader. */
    default boolean carries(Proposal proposal) {
        return true;
    }

    /**
     * Returns whether publishes use this route. If they do, a follower can acknowledge a publish only after it learns
     * of the commit. The leader therefore notifies followers of each commit immediately, which costs one heartbeat per
     * entry.
     */
    default boolean carriesMessages() {
        return true;
    }
}
