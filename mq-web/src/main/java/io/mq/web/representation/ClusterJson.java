package io.mq.web.representation;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterDescription.Delivery;
import io.mq.web.request.Required;
import java.util.List;
import java.util.OptionalLong;

/** The JSON representations of the cluster. */
public final class ClusterJson {

    private ClusterJson() {}

    /**
     * The cluster as the responding node sees it.
     *
     * @param clusterId absent if the node has not joined a cluster
     * @param coordinator the node that proposes each shard's leader
     * @param featureLevel the feature level that all nodes use
     * @param featureLevelKnown the highest level that this node supports; exceeds {@code featureLevel} until an upgrade
     *     is finished
     */
    public record Cluster(
            String clusterId,
            String coordinator,
            int featureLevel,
            int featureLevelKnown,
            List<ClusterNode> nodes,
            List<Shard> shards) {

        public static Cluster of(ClusterDescription cluster) {
            return new Cluster(
                    cluster.clusterId().orElse(null),
                    cluster.coordinator().orElse(null),
                    cluster.featureLevel(),
                    cluster.featureLevelKnown(),
                    cluster.nodes().stream().map(ClusterNode::of).toList(),
                    cluster.shards().stream().map(Shard::of).toList());
        }
    }

    /**
     * A node of the cluster.
     *
     * @param grpcAddress absent if the node is unreachable
     * @param present whether the responding node can reach the node
     * @param draining whether the node is excluded from leadership
     * @param usableDiskBytes absent if the node did not respond, like the next two members
     * @param subscriptions the number of consumers that the node serves
     * @param deliveredPerSecond the recent rate of messages sent to those consumers
     */
    public record ClusterNode(
            String nodeId,
            String grpcAddress,
            String httpAddress,
            boolean present,
            boolean draining,
            String version,
            Long usableDiskBytes,
            Integer subscriptions,
            Long deliveredPerSecond,
            List<String> problems) {

        static ClusterNode of(ClusterDescription.Node node) {
            return new ClusterNode(
                    node.nodeId(),
                    orMissing(node.addresses().grpc()),
                    orMissing(node.addresses().http()),
                    node.isPresent(),
                    node.isDraining(),
                    orMissing(node.version()),
                    orMissing(node.usableDiskBytes()),
                    node.delivery().map(Delivery::subscriptions).orElse(null),
                    node.delivery().map(Delivery::messagesPerSecond).orElse(null),
                    node.problems());
        }
    }

    /** @param leader absent if no leader is known */
    public record Shard(String name, long term, String leader, List<Replica> replicas) {

        static Shard of(ClusterDescription.Shard shard) {
            return new Shard(
                    shard.name(),
                    shard.term(),
                    shard.leader().orElse(null),
                    shard.replicas().stream().map(Replica::of).toList());
        }
    }

    /**
     * One node's replica of a shard.
     *
     * @param role {@code LEADER}, {@code FOLLOWER}, {@code OBSERVER}, or {@code ABSENT}
     * @param lagEntries the number of entries in the leader's log that the replica has not confirmed; absent if unknown
     */
    public record Replica(String nodeId, String role, Long lagEntries) {

        static Replica of(ClusterDescription.Replica replica) {
            return new Replica(replica.nodeId(), replica.role().name(), orMissing(replica.lagEntries()));
        }
    }

    public record NewLeader(@Required String nodeId) {}

    private static String orMissing(String text) {
        return text.isEmpty() ? null : text;
    }

    private static Long orMissing(OptionalLong value) {
        return value.isPresent() ? (Long) value.getAsLong() : null;
    }
}
