package io.mq.cluster.node;

import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.PeerStates.Sample;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.cluster.shard.ShardComponents;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.NodeAddresses;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks the leader of one shard, and tells the broker whether to serve calls or where to send them.
 *
 * <p>Confined to one thread, except for the status methods.
 */
final class LeaderTracker {

    private static final Logger LOG = System.getLogger(LeaderTracker.class.getName());

    /** How long a leader's in-flight messages may keep arriving after the leader has left the JGroups view. */
    private static final Duration IN_FLIGHT_GRACE = Duration.ofMillis(100);

    private final ShardComponents components;
    private final LongSupplier nanoClock;

    /** All members seen since startup, by peer id. */
    private final Map<String, NodeInfo> knownMembers = new HashMap<>();

    private volatile Optional<NodeInfo> otherLeader = Optional.empty();

    /** The latest Raft term in which this node saw the shard's leader in the JGroups view. */
    private long seenTerm = -1;

    /**
     * When this node noticed that the leader of term {@link #seenTerm} had left the JGroups view. Empty while that
     * leader is in the view.
     */
    private OptionalLong lostNanos = OptionalLong.empty();

    private volatile long term = -1;
    private volatile Role role = Role.ABSENT;
    private final AtomicLong elections = new AtomicLong();

    LeaderTracker(ShardComponents components, LongSupplier nanoClock) {
        this.components = components;
        this.nanoClock = nanoClock;
    }

    void update(NodeInfo self, List<NodeInfo> members, ShardStatus status) throws IOException {
        components.leadership().setOnlyVoter(status.voters().size() == 1);
        members.forEach(member -> knownMembers.put(member.peerId(), member));
        // Between this node's election and its first commit, calls wait as if there were no leader.
        otherLeader = status.leader().isEmpty() || status.roleOf(self.peerId()) == Role.LEADER
                ? Optional.empty()
                : findAlive(status.leader().get(), status.term(), members);
        Optional<NodeAddresses> leader = otherLeader.map(NodeInfo::addresses);
        if (term >= 0 && status.term() > term) {
            elections.incrementAndGet();
        }
        term = status.term();
        if (role != Role.LEADER && status.roleOf(self.peerId()) == Role.LEADER) {
            LOG.log(
                    Level.INFO,
                    "Shard {0}, term {1}: {2} was elected",
                    components.shard(),
                    Long.toString(term),
                    self.peerId());
        }
        role = status.roleOf(self.peerId());
        boolean isBarred = isDivergedLeader(status) || !components.clocks().isSet();
        if (components.leadership().update(status.isLeading() && !isBarred, isBarred ? Optional.empty() : leader)) {
            LOG.log(
                    Level.INFO,
                    "Shard {0}, term {1}: {2} leads",
                    components.shard(),
                    Long.toString(term),
                    status.leader()
                            .filter(peer -> status.isLeading() || leader.isPresent())
                            .orElse("nobody"));
        }
    }

    /**
     * Returns the leader, or empty if it appears to have failed.
     *
     * <p>A leader that has left the JGroups view has not necessarily failed. The cluster coordinator defines the view,
     * and may be the only node that cannot reach the leader. The leader therefore still counts as alive if it has won
     * an election or contacted this replica since it left the view.
     */
    private Optional<NodeInfo> findAlive(String leader, long leaderTerm, List<NodeInfo> members) throws IOException {
        if (members.stream().anyMatch(member -> member.peerId().equals(leader))) {
            seenTerm = leaderTerm;
            lostNanos = OptionalLong.empty();
        } else if (leaderTerm <= seenTerm) {
            long now = nanoClock.getAsLong();
            if (lostNanos.isEmpty()) {
                lostNanos = OptionalLong.of(now);
            }
            Duration lost = Duration.ofNanos(now - lostNanos.getAsLong());
            if (components.replica().sinceLeaderWasHeard().compareTo(lost.minus(IN_FLIGHT_GRACE)) >= 0) {
                return Optional.empty();
            }
        }
        return Optional.ofNullable(knownMembers.get(leader));
    }

    /**
     * Returns whether this replica is the Raft leader but must not serve clients, because its state has diverged from
     * the other replicas. A shard's only voter is exempt.
     */
    private boolean isDivergedLeader(ShardStatus status) {
        return status.isLeading()
                && status.voters().size() > 1
                && components.checksums().whyDiverged().isPresent();
    }

    /** Returns the member that says that it leads the shard. A closed Raft log cannot tell. */
    Optional<NodeInfo> reportedLeader(List<NodeInfo> members, List<Sample> others) {
        return PeerStates.ofLeader(others, components.shard(), term)
                .flatMap(leader -> members.stream()
                        .filter(member -> member.peerId().equals(leader.peerId()))
                        .findAny());
    }

    void stepAside(Optional<NodeInfo> leader) {
        otherLeader = leader;
        role = Role.ABSENT;
        components.leadership().update(false, leader.map(NodeInfo::addresses));
    }

    void forgetTerm() {
        term = -1;
    }

    // --- called from any thread ---

    Optional<NodeInfo> otherLeader() {
        return otherLeader;
    }

    Role role() {
        return role;
    }

    long term() {
        return term;
    }

    long elections() {
        return elections.get();
    }
}
