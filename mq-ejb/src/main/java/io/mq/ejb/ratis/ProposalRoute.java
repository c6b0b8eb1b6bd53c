package io.mq.ejb.ratis;

import io.mq.core.journal.Proposal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** How what a node proposes reaches the leader of a shard where that is another node. Safe for use by any thread. */
public interface ProposalRoute {

    /** The replica that leads, as far as this node knows; its own only once that takes proposals. */
    Optional<String> leader();

    /**
     * Takes a proposal to a replica, behind those that were taken there before. May wait until the way is free.
     *
     * @param leader the replica
     * @param proposal {@link ForeignProposal#encode}
     * @return {@link ProposalOutcome#encoded}; fails where nobody knows what has become of it
     */
    CompletableFuture<byte[]> propose(String leader, byte[] proposal);

    /** Whether a proposal may go this way; one that may not is refused unless this node leads. */
    default boolean carries(Proposal proposal) {
        return true;
    }

    /** Whether clients wait at followers for what is committed: telling those at once costs a heartbeat for each entry. */
    default boolean carriesMessages() {
        return true;
    }
}
