package io.mq.core.broker.publish;

import io.mq.batch.Partitioner;
import io.mq.core.broker.shard.ShardAvailability;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.Topic;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Chooses the partition of a message: by its key, else by its deduplication id, else round-robin among the available
 * partitions. Thread-safe.
 */
public final class PartitionChooser {
    private final Partitioner partitioner = new Partitioner();
    private final ShardAvailability availability;

    public PartitionChooser(ShardAvailability availability) {
        this.availability = availability;
    }

    public int choose(Topic topic, Optional<ByteBuffer> key, Optional<DeduplicationId> id) {
        int partition = choose(topic.partitions(), key, id);
        return key.isPresent() || id.isPresent() || topic.shards() == 1 ? partition : nextAvailable(topic, partition);
    }

    /** Chooses among the first partitions of a topic, whether they are available or not. */
    int choose(int partitions, Optional<ByteBuffer> key, Optional<DeduplicationId> id) {
        return key.isEmpty() && id.isPresent() ? id.get().partition(partitions) : partitioner.choose(key, partitions);
    }

    /** Returns {@code first} if no partition is available. */
    private int nextAvailable(Topic topic, int first) {
        for (int skipped = 0; skipped < topic.partitions(); skipped++) {
            int partition = (first + skipped) % topic.partitions();
            if (availability.isAvailable(topic.shardOf(partition))) {
                return partition;
            }
            partitioner.skipTurn();
        }
        return first;
    }
}
