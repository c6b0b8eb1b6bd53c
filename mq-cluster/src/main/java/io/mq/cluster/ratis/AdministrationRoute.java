package io.mq.cluster.ratis;

import io.mq.core.command.CommandType;
import io.mq.core.journal.Proposal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards only the commands of administrative calls to the leader. Used in a single-shard cluster, where a follower
 * serves administrative calls itself and so must propose their commands. Other client calls are forwarded to the leader
 * as whole calls, and need no proposal route.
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
