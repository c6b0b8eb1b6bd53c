package io.mq.cluster.node;

import io.mq.cluster.loss.LossMonitor;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.PeerStates.Sample;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardReplica.Progress;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.cluster.shard.ShardComponents;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterStatistics;
import io.mq.core.error.Deadlines;
import io.mq.core.file.FsyncLatency;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The maintenance task for this node's replica of one shard. Creates the replica, asks the leader to add it to the Raft
 * group, and checks its health.
 *
 * <p>Confined to one thread, except for the status methods.
 */
final class ReplicaMaintenance {

    private static final Logger LOG = System.getLogger(ReplicaMaintenance.class.getName());

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long a replica that was promoted to voter may take to start voting. After this time, its Raft log is reopened
     * to make the promotion take effect.
     */
    private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(2);

    /** How long an unhealthy leader leaves its replacement to the coordinator. Two candidates would split the vote. */
    private static final Duration SUCCESSOR_DELAY = Duration.ofSeconds(1);

    private static final String LOG_HAS_ENDED =
            "this node has stopped replicating, because its Raft log failed or it is no longer a member; restart it when its disk is healthy; empty its data directory only if that fails and a majority of the nodes is healthy";

    private static final String CATCHING_UP =
            "this node is catching up on messages that were published while it was offline";

    private static final String STALLED =
            "the replica of shard %s has stalled: it has applied entry %d and does not store or apply the entries after it; the node's log has a thread dump; check the disk, and restart the node if this persists";

    private final ShardComponents components;
    private final Peers peers;
    private final LongSupplier nanoClock;
    private final ReplicaStallDetector stall;
    private final FullDiskRecovery fullDisk;
    private final LagDetector lag;
    private final ShardMonitor monitor;
    private final LeaderTracker leaders;
    private final Duration successorDelay;

    /**
     * When this replica began to wait for its promotion to voter to take effect. Reset to the current time while no
     * promotion is pending, and whenever the Raft log is reopened.
     */
    private long votingNanos;

    /**
     * Whether this replica has caught up with the leader at least once since startup. Until then the node reports that
     * it is not ready, which keeps a rolling restart from stopping the next node too early.
     */
    private boolean isUpToDate;

    /** The reason why this replica must not lead or become a voter. Empty if it is healthy. */
    private Optional<String> whyUnfit = Optional.empty();

    private boolean isStalled;
    private boolean isLogClosed;

    /** Whether the leader is gone and none can be elected, so that forwarded proposals would wait in vain. */
    private boolean lacksQuorum;

    /** When this replica last had no need for a successor. */
    private long successorNanos;

    /** Whether this replica serves, or why it does not. */
    enum Availability {
        SERVING,
        /** The shard has no leader, so clients would fare no better at another node. */
        SHARD_DOWN,
        REPLICA_DOWN
    }

    private volatile Availability availability = Availability.REPLICA_DOWN;

    private volatile String problem = "";

    ReplicaMaintenance(ShardComponents components, Peers peers, ElectionTimeout election, LongSupplier nanoClock) {
        this.components = components;
        this.peers = peers;
        this.nanoClock = nanoClock;
        this.stall = new ReplicaStallDetector(nanoClock);
        this.fullDisk = new FullDiskRecovery(components, nanoClock);
        this.lag = new LagDetector(components.shard(), election);
        this.monitor = new ShardMonitor(components.replica(), election, nanoClock);
        this.leaders = new LeaderTracker(components, nanoClock);
        this.successorDelay = election.extend(SUCCESSOR_DELAY);
        this.votingNanos = nanoClock.getAsLong();
        this.successorNanos = votingNanos;
    }

    String shard() {
        return components.shard();
    }

    /**
     * Returns whether this node has a replica of the shard, even if the leader has not added it to the Raft group yet.
     */
    boolean hasReplica() {
        return components.replica().exists();
    }

    /** Returns the shard's feature level according to the entries that this node has applied. */
    int featureLevel() {
        return components.data().state().level().level();
    }

    void createReplica(Standing standing) throws IOException {
        if (standing == Standing.FORMING) {
            components.replica().form();
        } else {
            components.replica().createEmpty();
        }
    }

    /**
     * Runs one maintenance step.
     *
     * @param members the reachable nodes of this cluster
     * @param others the states of the other members
     * @param mayJoin whether to ask the leader to add this replica, if it is not in the Raft group
     * @return the shard's status as this node knows it, or empty if the Raft log is closed
     */
    Optional<ShardStatus> step(
            NodeInfo self, List<NodeInfo> members, List<Sample> others, FsyncLatency disk, boolean mayJoin)
            throws IOException {
        if (components.data().isFrozen()) {
            if (components.replica().isOpen()) {
                components.replica().suspend();
            }
            // The majority's term may be lower than this replica's.
            leaders.forgetTerm();
            return closed(LossMonitor.FROZEN, leaders.reportedLeader(members, others));
        }
        if (fullDisk.step()) {
            isUpToDate = false;
            return closed(FullDiskRecovery.PROBLEM, leaders.reportedLeader(members, others));
        }
        // If the replica or its disk is stalled, reopen its log only if the log is already closed. Closing it would
        // hang, because that waits until all committed entries are applied.
        if (!(isStalled || disk.isHung()) || !components.replica().isOpen()) {
            reopenIfNeeded();
        }
        if (!components.replica().isOpen()) {
            return closed(LOG_HAS_ENDED, leaders.reportedLeader(members, others));
        }
        isLogClosed = false;
        ShardStatus status = components.replica().status();
        if (mayJoin && !status.hasAdded(self.peerId())) {
            askToJoin(self, members);
        }
        if (status.leader().isPresent()) {
            components.clocks().sawLeader(shard(), status.replicas().equals(Set.of(self.peerId())));
        }
        components.checksums().step(self, members, status.replicas());
        Optional<String> whyStalled = whyStalled(disk);
        isStalled = whyStalled.isPresent();
        lag.step(self.peerId(), status, others);
        whyUnfit = whyStalled.or(components.checksums()::whyDiverged).or(lag::whyLagging);
        Optional<ShardStatus> atLeader = PeerStates.statusAtLeader(others, shard(), status.term());
        // Ratis learns of no new leader while its disk is stalled, or before that leader has added this replica. The
        // node must still point its clients there.
        ShardStatus known = atLeader.filter(leader -> isLagging() || (mayJoin && leader.term() > status.term()))
                .map(status::withLeaderOf)
                .orElse(status);
        updateAvailability(self, members, known);
        leaders.update(self, members, known);
        lacksQuorum = leaders.otherLeader().isEmpty()
                && !known.voters().isEmpty()
                && !known.isMajority(members.stream().map(NodeInfo::peerId).toList());
        long now = nanoClock.getAsLong();
        if (isFit() || known.roleOf(self.peerId()) != Role.LEADER) {
            successorNanos = now;
        } else if (now - successorNanos >= successorDelay.toNanos()) {
            askForSuccessor(self, members, known);
        }
        return Optional.of(known);
    }

    ShardMonitor monitor() {
        return monitor;
    }

    boolean isLagging() {
        return isStalled || isLogClosed || lag.whyLagging().isPresent();
    }

    boolean isLeading() {
        return components.leadership().isLeading();
    }

    /**
     * Stops or resumes serving clients from this replica while another node leads.
     *
     * @param leadsAnyShard whether some calls can be served only by this node. They need the other shards too, so the
     *     node keeps proposing to those whose entries it applies.
     */
    void setNodeLagging(boolean isLagging, boolean leadsAnyShard) {
        components.leadership().setLagging(isLagging);
        components.replica().setLagging(lacksQuorum || (leadsAnyShard ? isStalled || lag.isBehind() : isLagging));
    }

    /** @param leader the node to which calls are forwarded meanwhile */
    private Optional<ShardStatus> closed(String why, Optional<NodeInfo> leader) {
        isLogClosed = true;
        availability = Availability.REPLICA_DOWN;
        problem = why;
        whyUnfit = Optional.of(why);
        leaders.stepAside(leader);
        return Optional.empty();
    }

    /** Returns whether this replica is unhealthy, or has yet to join or to catch up. */
    boolean isDown() {
        return availability == Availability.REPLICA_DOWN;
    }

    boolean isFit() {
        return whyUnfit.isEmpty();
    }

    private Optional<String> whyStalled(FsyncLatency disk) throws IOException {
        Progress progress = components.replica().progress();
        // A replica applies no entries while it fetches a snapshot, so do not report that as a stall.
        if (!stall.isStalled(progress) || isFetchingSnapshot()) {
            return Optional.empty();
        }
        if (disk.wasRecentlySlow()) {
            // The cause is known, so neither a thread dump nor a restart would help.
            return Optional.of("this node's replicas have stalled, because they wait for the disk");
        }
        String why = STALLED.formatted(shard(), progress.appliedIndex());
        if (!why.equals(problem)) {
            LOG.log(Level.ERROR, "{0}\n{1}", why, Deadlines.threadDump());
        }
        return Optional.of(why);
    }

    /**
     * Gives up leadership because this replica is unhealthy. Does so by asking a healthy, caught-up voter to start an
     * election.
     *
     * <p>The two obvious alternatives do not work. Ratis transfers leadership only after the leader has applied the
     * first entry of its term, and a stalled leader may never apply it. A leader that just steps down is usually
     * re-elected, because its election timer expires first.
     */
    private void askForSuccessor(NodeInfo self, List<NodeInfo> members, ShardStatus status) {
        successor(members, status)
                .ifPresent(node -> LeaderCoordinator.ask(
                        peers, node, new NodeRequest.StartElection(shard(), self.peerId()), ASK_TIMEOUT));
    }

    /** Returns an eligible voter that has the leader's whole log. A lagging voter could not win the election. */
    static Optional<NodeInfo> successor(List<NodeInfo> members, ShardStatus status) {
        Map<String, Long> lags = status.lags();
        return members.stream()
                .filter(node -> node.mayLead() && status.voters().contains(node.peerId()))
                .filter(node -> lags.getOrDefault(node.peerId(), Long.MAX_VALUE) == 0)
                .findFirst();
    }

    private void reopenIfNeeded() throws IOException {
        if (components.fetcher().isFetching()) {
            return;
        }
        long now = nanoClock.getAsLong();
        if (!components.replica().isPromotionPending()) {
            votingNanos = now;
        }
        Optional<String> why = components.replica().whyToReopen();
        if (why.isEmpty() && now - votingNanos > PROMOTION_TIMEOUT.toNanos()) {
            why = Optional.of("the replica has become a voter");
        }
        if (why.isPresent()) {
            LOG.log(Level.INFO, "Reopening the Raft log of shard {0}: {1}", shard(), why.get());
            votingNanos = nanoClock.getAsLong();
            components.replica().reopen();
        }
    }

    private void askToJoin(NodeInfo self, List<NodeInfo> members) {
        byte[] request = new NodeRequest.Join(shard(), self.peerId(), self.raftAddress()).encoded();
        for (NodeInfo member : members) {
            if (!member.nodeId().equals(self.nodeId())) {
                var _ = peers.ask(member.nodeId(), request, ASK_TIMEOUT).exceptionally(e -> {
                    LOG.log(Level.DEBUG, "This replica has not been added yet: {0}", e.getMessage());
                    return null;
                });
            }
        }
    }

    private void updateAvailability(NodeInfo self, List<NodeInfo> members, ShardStatus status) throws IOException {
        Availability next = Availability.REPLICA_DOWN;
        if (whyUnfit.isPresent()) {
            problem = whyUnfit.get();
        } else if (status.leader().isEmpty() && !status.voters().isEmpty()) {
            List<String> reachable = members.stream().map(NodeInfo::peerId).toList();
            problem = "shard %s: %s".formatted(shard(), whyNoLeader(status, reachable));
            // A replica that has just started must catch up first, unless no leader can be elected.
            if (isUpToDate || !status.isMajority(reachable)) {
                next = Availability.SHARD_DOWN;
            }
        } else if (status.leader().isEmpty() || !status.replicas().contains(self.peerId())) {
            problem = "this node is fetching the cluster's data before it becomes a member";
        } else if (!components.clocks().isSet()) {
            problem = "this node is waiting to compare its clock with another node's";
        } else {
            isUpToDate = isUpToDate || components.replica().isUpToDate();
            problem = isUpToDate ? "" : CATCHING_UP;
            next = isUpToDate ? Availability.SERVING : next;
        }
        availability = next;
    }

    /** Mentions recovery only without a majority, because it can lose data. */
    static String whyNoLeader(ShardStatus status, List<String> reachablePeers) {
        return status.isMajority(reachablePeers)
                ? "this node knows of no leader: an election is in progress. If it does not end, check that a majority of %s can reach each other's Raft ports, and that their disks respond"
                        .formatted(nodes(status))
                : "this node knows of no leader: fewer than a majority of %s are reachable. Start the missing nodes; only if their data is lost for good, stop this node and run 'mq recover --data-dir DIR'"
                        .formatted(nodes(status));
    }

    private static String nodes(ShardStatus status) {
        return status.voters().stream().map(ClusterIdentity::nodeOf).collect(Collectors.joining(", "));
    }

    void clearLeader() {
        monitor.replication().suspend();
        leaders.stepAside(Optional.empty());
    }

    // --- called from any thread ---

    /** Returns the problem that keeps this node from participating in the shard, or an empty string. */
    String problem() {
        return problem;
    }

    Optional<NodeInfo> otherLeader() {
        return leaders.otherLeader();
    }

    Availability availability() {
        return availability;
    }

    /** Returns whether this node is fetching a snapshot of the shard. */
    boolean isFetchingSnapshot() {
        return components.fetcher().isFetching();
    }

    ClusterStatistics.Shard statistics() {
        Map<String, Long> lags = new HashMap<>();
        try {
            components
                    .replica()
                    .status()
                    .lags()
                    .forEach((peer, lag) -> lags.merge(ClusterIdentity.nodeOf(peer), lag, Long::max));
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, "The replica is not available", e);
        }
        return new ClusterStatistics.Shard(
                shard(),
                leaders.role(),
                leaders.term(),
                leaders.elections(),
                lags,
                monitor.replication().report().failingVoters(),
                monitor.replication().report().isQuorumLost(),
                components.fetcher().installed(),
                components.fetcher().failed(),
                components.fetcher().bytesReceived(),
                components.snapshotServer().bytesSent(),
                components.checksums().confirmedIndex(),
                components.checksums().mismatchIndex());
    }
}
