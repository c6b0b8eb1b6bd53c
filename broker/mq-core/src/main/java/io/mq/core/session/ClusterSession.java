package io.mq.core.session;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.Broker;
import io.mq.core.cluster.ClusterDescription;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The part of a {@link Session} that describes and operates the cluster. */
public final class ClusterSession {

    private final Session session;
    private final Broker broker;
    private final Authorizer authorizer;

    ClusterSession(Session session, Broker broker) {
        this.session = session;
        this.broker = broker;
        this.authorizer = session.authorizer();
    }

    /**
     * Checks that the caller may describe the cluster. Call this before returning any information about this node or
     * the cluster.
     */
    public void requireVisible() {
        authorizer.require(Operation.DESCRIBE, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public boolean isVisible() {
        return authorizer.allows(Operation.DESCRIBE, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public CompletableFuture<ClusterDescription> describe() {
        requireVisible();
        return broker.cluster().describe();
    }

    public CompletableFuture<ClusterDescription> drainNode(String nodeId) {
        authorizer.requireOperator();
        return session.audited(
                "drain",
                "node " + nodeId,
                Detail.of("draining", true),
                () -> broker.cluster().drain(nodeId));
    }

    public CompletableFuture<ClusterDescription> resumeNode(String nodeId) {
        authorizer.requireOperator();
        return session.audited(
                "resume",
                "node " + nodeId,
                Detail.of("draining", false),
                () -> broker.cluster().resume(nodeId));
    }

    public CompletableFuture<ClusterDescription> removeNode(String nodeId) {
        authorizer.requireOperator();
        return session.audited(
                "remove",
                "node " + nodeId,
                Detail.EMPTY,
                () -> broker.cluster().remove(nodeId),
                after -> Detail.of(
                        "remaining nodes",
                        after.nodes().stream()
                                .map(ClusterDescription.Node::nodeId)
                                .filter(other -> !other.equals(nodeId))
                                .toList()));
    }

    public CompletableFuture<ClusterDescription> transferLeader(String shard, String nodeId) {
        return changeCluster(
                "transfer",
                "shard " + shard + " to " + nodeId,
                () -> broker.cluster().transfer(shard, nodeId),
                (before, after) -> Detail.changed("leader", leaderOf(shard, before), Optional.of(nodeId)));
    }

    private static Optional<String> leaderOf(String shard, ClusterDescription cluster) {
        return cluster.shards().stream()
                .filter(each -> each.name().equals(shard))
                .findAny()
                .flatMap(ClusterDescription.Shard::leader);
    }

    public CompletableFuture<ClusterDescription> finishUpgrade() {
        return changeCluster(
                "upgrade",
                "",
                () -> broker.cluster().upgrade(),
                (before, after) -> Detail.changed("feature level", before.featureLevel(), after.featureLevelKnown()));
    }

    private CompletableFuture<ClusterDescription> changeCluster(
            String action,
            String object,
            Supplier<CompletableFuture<ClusterDescription>> change,
            BiFunction<ClusterDescription, ClusterDescription, Detail> done) {
        authorizer.requireOperator();
        return broker.cluster()
                .describe()
                .thenCompose(before ->
                        session.audited(action, object, Detail.EMPTY, change, after -> done.apply(before, after)));
    }

    /** Lets retention delete messages again after a restore or recovery. */
    public CompletableFuture<ClusterDescription> resumeRetention() {
        authorizer.requireOperator();
        return session.audited(
                        "resume-retention",
                        "",
                        Detail.EMPTY,
                        () -> broker.retentionHold().end(),
                        wasHeld -> Detail.changed("on hold", wasHeld, false))
                .thenCompose(done -> broker.cluster().describe());
    }
}
