package io.mq.core.cluster;

/**
 * Describes what a gRPC call or REST request operates on. The router uses this to choose the node that serves the
 * request.
 */
public sealed interface Operation {

    /** An operation that every node serves itself, such as a health check. */
    Operation LOCAL = new Local();

    /** A call that publishes, fetches or settles messages without joining a group. */
    Operation MESSAGES = new Messages();

    /** Reads or changes the catalog, for example by creating a topic. */
    Operation CATALOG = new Catalog();

    record Local() implements Operation {}

    record Messages() implements Operation {}

    record Catalog() implements Operation {}

    /**
     * Joins, describes or changes a consumer group.
     *
     * @param coordinatorKey the name that determines which node is the group coordinator: the group name, or the topic
     *     name for a consumer without a group
     */
    record Group(String coordinatorKey) implements Operation {}

    /**
     * Streams messages from all shards to a consumer.
     *
     * @param group empty for a consumer without a group
     * @param coordinatorKey as in {@link Group}
     */
    record Subscription(String group, String coordinatorKey) implements Operation {}

    /** Leases messages of a queue group in one call. */
    record Receive(String group) implements Operation {}

    /** Streams messages from one shard. The shard number comes from the client and may be invalid. */
    record ShardRead(int shard) implements Operation {}
}
