package io.mq.core.broker;

import io.mq.core.broker.group.Consumers;
import io.mq.core.broker.shard.Shards;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.Operation;
import io.mq.core.error.BrokerException;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides for both the gRPC and the REST API which node serves an operation: this node, a shard leader or a group
 * coordinator.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Router {

    /** How long a request waits for a leader. Longer than a normal election. */
    public static final Duration LEADER_WAIT = Duration.ofSeconds(2);

    private final Shards shards;
    private final Leadership catalog;
    private final Consumers consumers;
    private final Optional<NodeMembership> membership;

    Router(Shards shards, Leadership catalog, Consumers consumers, Optional<NodeMembership> membership) {
        this.shards = shards;
        this.catalog = catalog;
        this.consumers = consumers;
        this.membership = membership;
    }

    /**
     * Determines which node serves an operation. The result describes the leader of the responsible shard. If this node
     * {@linkplain Leadership#isLeading is that leader}, it serves the operation; otherwise the request must be
     * forwarded. For an operation that needs no leader, returns {@link Leadership#ALONE}, which always reports this
     * node as the leader.
     */
    public Leadership route(Operation operation) {
        return switch (operation) {
            case Operation.Local _ -> Leadership.ALONE;
            case Operation.Catalog _ -> catalog;
            case Operation.Messages _ ->
                catalog.isLeading() || acceptsPublishesAsFollower() ? Leadership.ALONE : catalog;
            case Operation.Receive(String group) ->
                shards.state().settings(group).limits().throttles() ? coordinator(group) : route(Operation.MESSAGES);
            case Operation.Group(String coordinatorKey) -> coordinator(coordinatorKey);
            case Operation.Subscription(String group, String coordinatorKey) -> {
                boolean isLocal =
                        servesFetchSessions() && !shards.state().settings(group).isQueue();
                yield isLocal ? Leadership.ALONE : coordinator(coordinatorKey);
            }
            case Operation.ShardRead(int shard) -> {
                // A request for an unknown shard needs no leader, because this node can reject the request itself.
                boolean exists = shard >= 0 && shard < shards.count();
                yield exists ? shards.all().get(shard).leadership() : Leadership.ALONE;
            }
        };
    }

    /** Returns the error for a request that found no leader. */
    public static BrokerException noLeader() {
        return BrokerException.notLeading(
                "there is currently no leader: a majority of the nodes is not available, or an election is in progress; retry the call");
    }

    private Leadership coordinator(String key) {
        return shards.coordinatorShard(key).leadership();
    }

    /**
     * Returns whether this node can deliver messages of any partition from its local replicas. If so, the node does not
     * forward a consumer to the group coordinator. It only asks the coordinator for the consumer's partition
     * assignment.
     */
    public boolean servesFetchSessions() {
        return acceptsPublishesAsFollower() && consumers.servesAllShards();
    }

    /** Returns whether this node accepts publishes even when it is not the catalog's leader. */
    private boolean acceptsPublishesAsFollower() {
        return shards.count() > 1
                && !catalog.isLagging()
                && membership
                        .filter(node -> node.isMember() && node.isClockSet())
                        .isPresent()
                && shards.all().stream().allMatch(shard -> shard.journal().isHealthy());
    }
}
