package io.mq.ejb.ratis;

import io.mq.core.command.CommandType;
import io.mq.core.journal.Proposal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The route of a cluster with one shard. There a node that does not lead passes clients' calls on, but it serves administrators
 * itself, so only what their calls propose goes to the leader.
 */
public record AdministrationRoute(ProposalRoute route) implements ProposalRoute {

    private static final Set<CommandType> CARRIED = Set.of(
            CommandType.BARRIER,
            CommandType.PUT_ACCESS_ENTRY,
            CommandType.DELETE_ACCESS_ENTRY,
            CommandType.DELETE_TOPIC,
            CommandType.USE_MASTER_KEY);

    @Override
    public boolean carries(Proposal proposal) {
        return proposal.hasOnly(CARRIED);
    }

    @Override
    public boolean carriesMessages() {
        return false;
    }

    @Override
    public Optional<String> leader() {
        return route.leader();
    }

    @Override
    public CompletableFuture<byte[]> propose(String leader, byte[] proposal) {
        return route.propose(leader, proposal);
    }
}
