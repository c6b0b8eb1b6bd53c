package io.mq.cluster.admin;

import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodePoll;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardMembership;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.broker.client.ClientDescription;
import io.mq.core.broker.client.ClientPeers;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.broker.group.PruneRequest;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.overview.NodeReport;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs an operator's cluster commands by sending requests to the affected nodes. Each command first checks the current
 * state of the cluster. Changes to a shard's replicas are committed through Raft.
 *
 * <p>Thread-safe.
 */
public final class ClusterAdministrator implements ClusterOperations, ClientPeers, Closeable {

    private static final int THREADS = 4;
    private static final int WAITING_MAX = 100;
    private static final long STOP_SECONDS = 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Longer than {@link #TIMEOUT}, because a report of 10,000 connections takes megabytes. */
    private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(3);

    /** Longer than the other node waits for its commits. */
    private static final Duration PRUNE_TIMEOUT = Duration.ofSeconds(15);

    /** How long to wait for a change to be committed through Raft. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(12);

    /** A voter that needs longer to store an entry does not keep up. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ElectionTimeout election;
    private final ExecutorService operations;

    private record Connection(Peers peers, Supplier<NodeInfo> self) {}

    /** Null until this node has connected to the other nodes. */
    private volatile Connection connection;

    public ClusterAdministrator(ElectionTimeout election) {
        this.election = election;
        this.operations = ClusterThreads.boundedPool("mq-cluster-operations", THREADS, WAITING_MAX);
    }

    public void connected(Peers peers, Supplier<NodeInfo> self) {
        connection = new Connection(peers, self);
    }

    @Override
    public CompletableFuture<ClusterDescription> describe() {
        // The overview waits for this, so a slow node is reported as silent instead of being awaited.
        return submit(() -> observeCluster(TIMEOUT).description());
    }

    /** Collects the other nodes' reports by node id, and blocks for the responses. */
    public Map<String, NodeReport> reportsOfOthers() {
        return askOthers(new NodeRequest.AskReport(), TIMEOUT, NodeReport::decode);
    }

    @Override
    public CompletableFuture<Map<String, List<ClientDescription>>> clientsOfOthers() {
        return submit(() -> askOthers(new NodeRequest.AskClients(), CLIENTS_TIMEOUT, ClientDescription::decode));
    }

    @Override
    public CompletableFuture<Void> disconnect(String nodeId, String id) {
        return submit(() -> {
            ask(nodeId, new NodeRequest.DisconnectClient(id), CLIENTS_TIMEOUT);
            return null;
        });
    }

    public CompletableFuture<List<IdleGroup>> prune(String nodeId, PruneRequest request) {
        Connection current = connection;
        return current == null
                ? CompletableFuture.failedFuture(new IOException("this node is connecting to its cluster"))
                : current.peers
                        .ask(nodeId, new NodeRequest.PruneGroups(request).encoded(), PRUNE_TIMEOUT)
                        .thenApply(IdleGroup::decode);
    }

    private <T> Map<String, T> askOthers(NodeRequest request, Duration timeout, NodePoll.Decoder<T> decoder) {
        Connection current = connection;
        if (current == null) {
            return Map.of();
        }
        String self = current.self.get().nodeId();
        List<NodeInfo> others = current.peers.present().stream()
                .filter(node -> !node.nodeId().equals(self))
                .toList();
        Map<String, T> reports = new HashMap<>();
        NodePoll.of(current.peers, others, request, timeout, decoder)
                .forEach((node, report) -> reports.put(node.nodeId(), report));
        return reports;
    }

    @Override
    public CompletableFuture<ClusterDescription> drain(String nodeId) {
        return submit(() -> {
            ObservedCluster observed = observeCluster();
            requirePresent(observed, nodeId);
            for (String shard : observed.shards()) {
                requireMajorityWithout(observed, shard, nodeId, observed.voterCount(shard));
            }
            if (observed.present().stream()
                    .filter(node -> !node.nodeId().equals(nodeId))
                    .allMatch(NodeInfo::isDraining)) {
                throw notReady("all other nodes are draining, so no node could lead; resume one of them first");
            }
            ask(nodeId, new NodeRequest.SetDraining(true), TIMEOUT);
            return awaitCondition(
                            next -> next.presentNode(nodeId)
                                            .filter(NodeInfo::isDraining)
                                            .isPresent()
                                    && next.shards().stream()
                                            .allMatch(shard -> hasReadyLeader(
                                                    next,
                                                    shard,
                                                    leader -> !leader.nodeId().equals(nodeId))),
                            "node '%s' is draining, but its leadership has not been transferred yet".formatted(nodeId))
                    .description();
        });
    }

    @Override
    public CompletableFuture<ClusterDescription> resume(String nodeId) {
        return submit(() -> {
            requirePresent(observeCluster(), nodeId);
            ask(nodeId, new NodeRequest.SetDraining(false), TIMEOUT);
            return awaitCondition(
                            next -> next.presentNode(nodeId)
                                    .filter(node -> !node.isDraining())
                                    .isPresent(),
                            "node '%s' has not confirmed yet that it has resumed".formatted(nodeId))
                    .description();
        });
    }

    @Override
    public CompletableFuture<ClusterDescription> remove(String nodeId) {
        return submit(() -> {
            ObservedCluster observed = observeCluster();
            if (!observed.members().contains(nodeId)) {
                throw noSuchNode(observed, nodeId);
            }
            Map<String, String> replicas = new TreeMap<>();
            for (String shard : observed.shards()) {
                observed.replicaOf(shard, nodeId).ifPresent(replica -> replicas.put(shard, replica));
                requireMajorityWithout(observed, shard, nodeId, observed.voterCount(shard) - 1);
            }
            replicas.forEach(this::remove);
            ObservedCluster after = awaitCondition(
                    next -> next.shards().containsAll(replicas.keySet())
                            && !next.members().contains(nodeId),
                    "node '%s' was removed, but not all nodes have seen the change yet".formatted(nodeId));
            for (String replica : new TreeSet<>(replicas.values())) {
                // Notify the removed node, without waiting for a response. If the notification is lost, the node's
                // RemovalDetector finds out by polling.
                var _ = connection.peers.ask(nodeId, new NodeRequest.Removed(replica).encoded(), TIMEOUT);
            }
            return after.description();
        });
    }

    /**
     * Requires that enough other voters soon store all that the leader has now.
     *
     * @param votersThen the number of voters after the planned change
     */
    private void requireMajorityWithout(ObservedCluster observed, String shard, String nodeId, int votersThen) {
        if (observed.voterOf(shard, nodeId).isEmpty()) {
            return;
        }
        long index = observed.shard(shard).orElseThrow().end().index();
        Function<ObservedCluster, List<String>> others = cluster -> cluster.votersKeepingUp(shard, index).stream()
                .map(ClusterIdentity::nodeOf)
                .filter(node -> !node.equals(nodeId))
                .toList();
        Predicate<ObservedCluster> isSafe = cluster -> others.apply(cluster).size() > votersThen / 2;
        // A node that is alone has nobody to wait for.
        ObservedCluster last =
                observed.present().size() == 1 ? observed : pollUntil(observed, isSafe, CATCH_UP_TIMEOUT);
        if (!isSafe.test(last)) {
            throw BrokerException.of(
                    Reason.MAJORITY_AT_RISK,
                    "without node '%s', shard %s would lose its majority: it needs %d other voters that are reachable and keep up, but has %s; repair, start or add other nodes first"
                            .formatted(nodeId, shard, votersThen / 2 + 1, others.apply(last)));
        }
    }

    /** Retries, because a removal makes the coordinator move leaders and voters, and Raft allows one change at a time. */
    private void remove(String shard, String replica) {
        long end = System.nanoTime() + election.extend(COMMIT_TIMEOUT).toNanos();
        while (true) {
            try {
                removeOnce(shard, replica);
                return;
            } catch (BrokerException e) {
                if (System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }

    private void removeOnce(String shard, String replica) {
        ObservedCluster observed = observeCluster();
        if (leader(observed, shard).peerId().equals(replica)) {
            handOverFrom(observed, shard, replica);
        }
        ask(leader(observeCluster(), shard).nodeId(), new NodeRequest.Remove(shard, replica), COMMIT_TIMEOUT);
    }

    private void handOverFrom(ObservedCluster observed, String shard, String voter) {
        String next = pollUntil(observed, now -> now.successor(shard).isPresent(), CATCH_UP_TIMEOUT)
                .successor(shard)
                .orElseThrow(() ->
                        notReady("no other voter is ready to lead shard %s; 'mq cluster describe' shows their problems"
                                .formatted(shard)));
        handOver(observed, shard, next);
        awaitCondition(
                after -> hasReadyLeader(after, shard, leader -> !leader.peerId().equals(voter)),
                "leadership has not been transferred yet");
    }

    private void handOver(ObservedCluster observed, String shard, String peerId) {
        try {
            ask(leader(observed, shard).nodeId(), new NodeRequest.HandOver(shard, peerId), COMMIT_TIMEOUT);
        } catch (BrokerException e) {
            // A slow target may start its election only after the leader has stopped waiting for it.
            Predicate<ObservedCluster> isDone = now -> now.leader(shard)
                    .filter(node -> node.peerId().equals(peerId))
                    .isPresent();
            ObservedCluster after =
                    ShardMembership.isTimeout(e) ? pollUntil(observed, isDone, CATCH_UP_TIMEOUT) : observeCluster();
            // During an election, the caller waits for the outcome.
            if (after.leader(shard).isPresent() && !isDone.test(after)) {
                throw e;
            }
        }
    }

    @Override
    public CompletableFuture<ClusterDescription> transfer(String shard, String nodeId) {
        return submit(() -> {
            ObservedCluster observed = observeCluster();
            if (!observed.shards().contains(shard)) {
                throw BrokerException.of(
                        Reason.SHARD_NOT_FOUND,
                        "there is no shard '%s'; the cluster has '%s'"
                                .formatted(shard, String.join("', '", observed.shards())));
            }
            NodeInfo next = requirePresent(observed, nodeId);
            if (observed.replicaOf(shard, nodeId).isPresent()
                    && observed.voterOf(shard, nodeId).isEmpty()) {
                throw notReady("node '%s' is an observer of shard %s, and only a voter can lead; the voters are %s"
                        .formatted(nodeId, shard, observed.votingNodes(shard)));
            }
            if (observed.voterOf(shard, nodeId).filter(next.peerId()::equals).isEmpty()) {
                throw notReady("node '%s' is not a member yet; wait until it is ready".formatted(nodeId));
            }
            if (next.isDraining()) {
                throw notReady("node '%s' is draining; resume it first".formatted(nodeId));
            }
            // A node announces its readiness a moment after its health check passes.
            observed = pollUntil(observed, now -> now.isFit(nodeId), CATCH_UP_TIMEOUT);
            if (!observed.isFit(nodeId)) {
                throw notReady(
                        "node '%s' is not ready to lead: it is still starting or catching up, has a full or slow disk, is lagging, or has a failed replica; retry once it has started and 'mq cluster describe' shows no problem for it"
                                .formatted(nodeId));
            }
            if (!leader(observed, shard).nodeId().equals(nodeId)) {
                handOver(observed, shard, next.peerId());
            }
            return awaitCondition(
                            after -> hasReadyLeader(
                                    after, shard, leader -> leader.nodeId().equals(nodeId)),
                            "node '%s' is not the leader yet".formatted(nodeId))
                    .description();
        });
    }

    @Override
    public CompletableFuture<ClusterDescription> upgrade() {
        return submit(() -> {
            ObservedCluster observed = observeCluster();
            observed.memberWithout(FeatureLevels.NEWEST).ifPresent(nodeId -> {
                throw notReady(
                        "node '%s' is unreachable, or runs a version of mq that does not support feature level %d; start this version on that node, or remove the node"
                                .formatted(nodeId, FeatureLevels.NEWEST));
            });
            for (String shard : observed.shards()) {
                ask(
                        leader(observed, shard).nodeId(),
                        new NodeRequest.RaiseLevel(shard, FeatureLevels.NEWEST),
                        COMMIT_TIMEOUT);
            }
            return awaitCondition(
                            next -> next.self().reachedLevel() >= FeatureLevels.NEWEST,
                            "the feature level is being raised, but this node has not applied the change yet")
                    .description();
        });
    }

    private <T> CompletableFuture<T> submit(Callable<T> operation) {
        return ClusterThreads.call(
                operations,
                operation,
                () -> BrokerException.of(
                        Reason.BROKER_BUSY, "too many cluster operations are in progress; wait for them to finish"));
    }

    private ObservedCluster observeCluster() {
        return observeCluster(election.extend(TIMEOUT));
    }

    private ObservedCluster observeCluster(Duration timeout) {
        Connection current = connection;
        if (current == null) {
            throw BrokerException.notLeading("this node is not connected to its cluster yet; retry");
        }
        NodeInfo self = current.self.get();
        List<NodeInfo> present = current.peers.present();
        Map<NodeInfo, NodeState> states =
                NodePoll.of(current.peers, present, new NodeRequest.AskState(), timeout, NodeState::decode);
        return new ObservedCluster(self, present, states);
    }

    private static NodeInfo requirePresent(ObservedCluster observed, String nodeId) {
        return observed.presentNode(nodeId)
                .orElseThrow(() -> observed.members().contains(nodeId)
                        ? notReady("node '%s' is unreachable; start it first".formatted(nodeId))
                        : noSuchNode(observed, nodeId));
    }

    private static BrokerException noSuchNode(ObservedCluster observed, String nodeId) {
        return BrokerException.of(
                Reason.NODE_NOT_FOUND,
                "the cluster has no node '%s'; it has %s".formatted(nodeId, List.copyOf(observed.members())));
    }

    private static BrokerException notReady(String text) {
        return BrokerException.of(Reason.NODE_NOT_READY, text);
    }

    private static NodeInfo leader(ObservedCluster observed, String shard) {
        return observed.leader(shard)
                .orElseThrow(() -> BrokerException.notLeading(
                        "shard %s has no leader at the moment; retry after the election".formatted(shard)));
    }

    /** Returns whether the shard's leader matches the predicate and has applied all entries of earlier terms. */
    private static boolean hasReadyLeader(ObservedCluster observed, String shard, Predicate<NodeInfo> leader) {
        return observed.shard(shard).filter(ShardStatus::isLeading).isPresent()
                && observed.leader(shard).filter(leader).isPresent();
    }

    /** Polls the cluster until the condition holds. Throws with the given message after a timeout. */
    private ObservedCluster awaitCondition(Predicate<ObservedCluster> condition, String timeoutMessage) {
        ObservedCluster observed = pollUntil(observeCluster(), condition, COMMIT_TIMEOUT);
        if (!condition.test(observed)) {
            throw BrokerException.of(
                    Reason.OUTCOME_UNKNOWN, timeoutMessage + "; describe the cluster to check the outcome");
        }
        return observed;
    }

    /** Returns the first observation that meets the condition, or the last one before the timeout. */
    private ObservedCluster pollUntil(ObservedCluster first, Predicate<ObservedCluster> condition, Duration timeout) {
        long end = System.nanoTime() + election.extend(timeout).toNanos();
        ObservedCluster observed = first;
        while (!condition.test(observed) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            observed = observeCluster();
        }
        return observed;
    }

    private void ask(String nodeId, NodeRequest request, Duration timeout) {
        try {
            var _ = connection
                    .peers
                    .ask(nodeId, request.encoded(), election.extend(timeout))
                    .join();
        } catch (CompletionException e) {
            throw notReady("the request to node '%s' failed: %s; describe the cluster, then retry"
                    .formatted(nodeId, e.getCause().getMessage()));
        }
    }

    @Override
    public void close() {
        ClusterThreads.stop(operations, STOP_SECONDS);
    }
}
