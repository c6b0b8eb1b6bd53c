package io.mq.core.broker.publish;

import io.mq.batch.Partitioner;
import io.mq.core.message.DeduplicationId;
import io.mq.core.message.Topic;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Chooses the partition of a message: by its key, else by its deduplication id, else round-robin. Thread-safe. */
public final class PartitionChooser {
    private final Partitioner partitioner = new Partitioner();

    public int choose(Topic topic, Optional<ByteBuffer> key, Optional<DeduplicationId> id) {
        return key.isEmpty() && id.isPresent()
                ? id.get().partition(topic.partitions())
                : partitioner.choose(key, topic.partitions());
    }
}
