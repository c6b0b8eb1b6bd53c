package io.mq.core.cluster;

import io.mq.core.error.BrokerException;
import java.util.concurrent.CompletableFuture;

/**
 * The administrative operations on a cluster, available at any node. Each returns the resulting state of the cluster,
 * or fails with a {@link BrokerException} that explains the rejection.
 *
 * <p>Thread-safe and non-blocking.
 */
public interface ClusterOperations {

    CompletableFuture<ClusterDescription> describe();

    /**
     * Moves all leadership away from a node, so that it can be stopped without an outage. The node stays drained until
     * it is resumed or restarted. Rejected if the cluster could not keep working without the node.
     */
    CompletableFuture<ClusterDescription> drain(String nodeId);

    /** Undoes {@link #drain}, so that the node may lead shards again. */
    CompletableFuture<ClusterDescription> resume(String nodeId);

    /**
     * Permanently removes a node's replicas from the cluster, whether or not the node is reachable. Rejected if the
     * remaining nodes would have no majority.
     */
    CompletableFuture<ClusterDescription> remove(String nodeId);

    /**
     * Completes an upgrade by raising the feature level. Afterwards the cluster may write data that the previous
     * version cannot read. Rejected if any node is unreachable or still runs the previous version.
     */
    CompletableFuture<ClusterDescription> upgrade();

    /** Transfers the leadership of a shard to the given node. */
    CompletableFuture<ClusterDescription> transfer(String shard, String nodeId);
}
