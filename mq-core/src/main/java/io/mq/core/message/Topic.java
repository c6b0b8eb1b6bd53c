package io.mq.core.message;

import java.time.Instant;

/**
 * A topic as the catalog knows it. Immutable; an alteration makes a new one with the same id.
 *
 * @param id never used again after a delete
 * @param segmentBytes the size at which a partition's log starts a new segment; fixed at creation, since replicas that
 *     disagreed on it would store different files
 * @param shards to how many shards its new partitions are dealt out; fixed at creation
 * @param placement where its partitions are, those that it lacks dealt out; none with one shard, where all are in the first
 */
public record Topic(
        int id,
        String name,
        int partitions,
        TopicConfig config,
        int segmentBytes,
        Instant createdAt,
        int shards,
        Placement placement) {

    public Topic {
        placement = shards == 1 ? Placement.NONE : placement.resized(partitions, id, shards);
    }

    /** A topic whose partitions have yet to be placed. */
    public Topic(
            int id, String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt, int shards) {
        this(id, name, partitions, config, segmentBytes, createdAt, shards, Placement.NONE);
    }

    /** A topic that has all its partitions in one shard. */
    public Topic(int id, String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt) {
        this(id, name, partitions, config, segmentBytes, createdAt, 1);
    }

    public PartitionId partition(int partition) {
        return new PartitionId(id, partition);
    }

    /** The shard that holds a partition. */
    public int shardOf(int partition) {
        return shards == 1 ? 0 : placement.shardOf(partition);
    }

    /** This topic with more partitions or another configuration. */
    public Topic with(int newPartitions, TopicConfig newConfig) {
        return new Topic(id, name, newPartitions, newConfig, segmentBytes, createdAt, shards, placement);
    }

    public Topic with(Placement newPlacement) {
        return new Topic(id, name, partitions, config, segmentBytes, createdAt, shards, newPlacement);
    }
}
