package io.mq.cluster.node;

import io.mq.cluster.ratis.ShardStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Detects that a replica stays without a leader although JGroups reaches a majority of the voters. Raft uses its own
 * port, which may be blocked. Confined to one thread.
 */
final class RaftTrafficCheck {

    private static final Logger LOG = System.getLogger(RaftTrafficCheck.class.getName());

    /** Allows for at least ten elections at the default election timeout. */
    static final Duration LEADERLESS_MAX = Duration.ofSeconds(10);

    private static final String PROBLEM =
            "this node has had no Raft traffic from a leader for over %d s, although a majority of the voters is running. Check their disks, and that the nodes can reach each other's Raft ports; this node's is %s. If a node's --cluster-addr has changed, all nodes need mq 0.5.0 or newer";

    private final LongSupplier nanoClock;
    private OptionalLong leaderlessNanos = OptionalLong.empty();
    private boolean isLogged;

    RaftTrafficCheck(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Returns the problem, if there is one. Call this in every maintenance step, with the reachable members. */
    Optional<String> step(NodeInfo self, List<NodeInfo> members, ShardStatus status) {
        long reachable = members.stream()
                .filter(member -> status.voters().contains(member.peerId()))
                .count();
        long now = nanoClock.getAsLong();
        if (status.leader().isPresent() || reachable <= status.voters().size() / 2) {
            leaderlessNanos = OptionalLong.empty();
            isLogged = false;
        } else if (leaderlessNanos.isEmpty()) {
            leaderlessNanos = OptionalLong.of(now);
        }
        if (now - leaderlessNanos.orElse(now) <= LEADERLESS_MAX.toNanos()) {
            return Optional.empty();
        }
        String problem = PROBLEM.formatted(LEADERLESS_MAX.toSeconds(), self.raftAddress());
        if (!isLogged) {
            isLogged = true;
            LOG.log(Level.WARNING, problem);
        }
        return Optional.of(problem);
    }
}
