package io.mq.cluster.node;

import io.mq.cluster.history.LogEnd;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodePoll;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.placement.LeaderPlacement;
import io.mq.cluster.placement.Nomination;
import io.mq.cluster.placement.ShardReplicas;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Decides which node should lead each shard. Nominates a new leader when the current leader is unreachable, draining or
 * unhealthy. Does nothing unless this node is the cluster coordinator (the first node in the JGroups view). Skips a
 * shard unless a majority of its voters is reachable.
 *
 * <p>A nomination is only a request, and Raft still decides the election. Two coordinators on opposite sides of a
 * network partition are therefore harmless.
 *
 * <p>Confined to one thread, which may block on other nodes.
 */
final class LeaderCoordinator {

    private static final Logger LOG = System.getLogger(LeaderCoordinator.class.getName());

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** How long to wait for a requested leadership transfer before requesting it again. */
    private static final Duration HANDOVER_INTERVAL = Duration.ofSeconds(5);

    /**
     * The minimum time between two elections that the coordinator triggers in the same shard. If nodes A and B can both
     * reach node C but not each other, both may act as coordinator. Without this interval, A and B would keep deposing
     * each other's choice of leader.
     */
    private static final Duration ELECTION_REQUEST_INTERVAL = Duration.ofSeconds(10);

    /**
     * How long balancing pauses after a node has left the view. If only two nodes cannot reach each other, the views soon
     * merge again, and a leader that was moved to one of them meanwhile would cut off the other.
     */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

    /** How long balancing pauses after such a node has returned. The others have then tried to poll it. */
    private static final Duration POLLING_TIME = Duration.ofSeconds(2);

    private final Peers peers;
    private final Duration handoverInterval;
    private final Duration electionRequestInterval;
    private final BackgroundTask task;
    private final LongSupplier nanoClock;

    /** The request history by shard name. */
    private final Map<String, RequestHistory> requestHistories = new HashMap<>();

    private boolean isBalancing = true;
    private Set<String> previouslyReachable = Set.of();
    private long balancingResumesNanos;

    /** Records when the coordinator last requested a leadership transfer or an election for a shard. */
    private final class RequestHistory {

        /** The term in which the coordinator last triggered an election. It triggers at most one per term. */
        private long electionTerm = -1;

        private long handoverNanos;
        private long electionNanos;

        /** Backdates both timestamps, so that the first requests are not delayed. */
        RequestHistory(long nowNanos) {
            this.handoverNanos = nowNanos - handoverInterval.toNanos();
            this.electionNanos = nowNanos - electionRequestInterval.toNanos();
        }
    }

    LeaderCoordinator(Peers peers, ElectionTimeout election, BackgroundTask task, LongSupplier nanoClock) {
        this.peers = peers;
        this.handoverInterval = election.extend(HANDOVER_INTERVAL);
        this.electionRequestInterval = election.extend(ELECTION_REQUEST_INTERVAL);
        this.task = task;
        this.nanoClock = nanoClock;
        this.balancingResumesNanos = nanoClock.getAsLong();
    }

    /**
     * Sets whether healthy leaders may be moved. That is not worth it on slow disks, where each vote takes long. If two
     * nodes cannot reach each other, a leader on one would cut off the other.
     */
    void setBalancing(boolean balancing) {
        isBalancing = balancing;
    }

    /**
     * Requests any leader changes that are needed. Skips shards without a reachable majority.
     *
     * @param present the reachable nodes
     * @param shards this node's view of each shard, by shard name
     */
    void step(String self, List<NodeInfo> present, Map<String, ShardStatus> shards) {
        Set<String> reachable = present.stream().map(NodeInfo::peerId).collect(Collectors.toSet());
        pauseBalancingIfChanged(reachable);
        if (!isCoordinator(self, present)) {
            return;
        }
        List<ShardReplicas> withMajority = shards.entrySet().stream()
                .filter(shard -> shard.getValue().isMajority(reachable))
                .map(shard -> new ShardReplicas(
                        shard.getKey(),
                        new TreeSet<>(shard.getValue().voters()),
                        shard.getValue().leader()))
                .toList();
        Set<String> unfit = present.stream()
                .filter(node -> !node.mayLead())
                .map(NodeInfo::peerId)
                .collect(Collectors.toSet());
        for (Nomination nomination : LeaderPlacement.nominate(reachable, unfit, withMajority)) {
            nominate(nomination, present, shards.get(nomination.shard()));
        }
    }

    private void pauseBalancingIfChanged(Set<String> reachable) {
        if (!reachable.containsAll(previouslyReachable)) {
            balancingResumesNanos = nanoClock.getAsLong() + SETTLING_TIME.toNanos();
        } else if (isBalancingPaused() && !reachable.equals(previouslyReachable)) {
            balancingResumesNanos = nanoClock.getAsLong() + POLLING_TIME.toNanos();
        }
        previouslyReachable = reachable;
    }

    private boolean isBalancingPaused() {
        return nanoClock.getAsLong() - balancingResumesNanos < 0;
    }

    static boolean isCoordinator(String self, List<NodeInfo> present) {
        return !present.isEmpty() && present.get(0).nodeId().equals(self);
    }

    private static List<NodeInfo> voters(List<NodeInfo> present, ShardStatus shard) {
        return present.stream()
                .filter(node -> shard.voters().contains(node.peerId()))
                .toList();
    }

    private void nominate(Nomination nomination, List<NodeInfo> present, ShardStatus shard) {
        RequestHistory history =
                requestHistories.computeIfAbsent(nomination.shard(), name -> new RequestHistory(nanoClock.getAsLong()));
        String leader = shard.leader().orElse("");
        if (nomination.isHandover()) {
            handOver(nomination, leader, present, history);
        } else if (!leader.isEmpty()) {
            replace(nomination.shard(), leader, shard.term(), voters(present, shard), history);
        }
    }

    private void handOver(Nomination nomination, String leader, List<NodeInfo> present, RequestHistory history) {
        long now = nanoClock.getAsLong();
        if (now - history.handoverNanos < handoverInterval.toNanos()) {
            return;
        }
        boolean mayBalance = isBalancing && !isBalancingPaused();
        present.stream()
                .filter(node -> node.peerId().equals(leader) && (mayBalance || !node.mayLead()))
                .findFirst()
                .ifPresent(node -> {
                    history.handoverNanos = now;
                    LOG.log(
                            Level.INFO,
                            "Asking node {0} to transfer leadership of shard {1} to {2}",
                            node.nodeId(),
                            nomination.shard(),
                            nomination.node());
                    NodeRequest handOver = new NodeRequest.HandOver(nomination.shard(), nomination.node());
                    task.start(
                            "moving the leadership of shard " + nomination.shard(),
                            () -> request(peers, node, handOver, handoverInterval.multipliedBy(2)));
                });
    }

    /**
     * Replaces an unreachable leader. Asks the voter with the most up-to-date log to start an election, because Raft
     * allows every other voter to vote for it. Does nothing if that voter is starting or unhealthy.
     */
    private void replace(String shard, String formerLeader, long term, List<NodeInfo> voters, RequestHistory history) {
        long now = nanoClock.getAsLong();
        if (term == history.electionTerm || now - history.electionNanos < electionRequestInterval.toNanos()) {
            return;
        }
        history.electionTerm = term;
        history.electionNanos = now;
        Map<NodeInfo, LogEnd> ends = new HashMap<>();
        NodePoll.of(peers, voters, new NodeRequest.AskState(), TIMEOUT, NodeState::decode)
                .forEach((node, state) -> state.shard(shard).ifPresent(replica -> ends.put(node, replica.end())));
        ends.entrySet().stream()
                .max(Map.Entry.<NodeInfo, LogEnd>comparingByValue()
                        .thenComparing(each -> each.getKey().mayLead()))
                .map(Map.Entry::getKey)
                .filter(NodeInfo::isFit)
                .ifPresent(best -> {
                    LOG.log(
                            Level.INFO,
                            "The leader {0} of shard {1} is unreachable; asking node {2} to start an election",
                            formerLeader,
                            shard,
                            best.nodeId());
                    ask(peers, best, new NodeRequest.StartElection(shard, formerLeader), TIMEOUT);
                });
    }

    /** Sends a request to a node without waiting. A failure is only logged. */
    static void ask(Peers peers, NodeInfo node, NodeRequest request, Duration timeout) {
        var _ = request(peers, node, request, timeout);
    }

    /** Like {@link #ask}, and returns the outcome. Failures are common during restarts, so they count as routine. */
    static CompletableFuture<byte[]> request(Peers peers, NodeInfo node, NodeRequest request, Duration timeout) {
        return peers.ask(node.nodeId(), request.encoded(), timeout).exceptionally(e -> {
            LOG.log(Level.INFO, "The request to node {0} failed: {1}", node.nodeId(), e.getMessage());
            throw BrokerException.of(
                    Reason.OUTCOME_UNKNOWN,
                    "the request to node '%s' failed (%s); check its log".formatted(node.nodeId(), Failures.cause(e)));
        });
    }
}
