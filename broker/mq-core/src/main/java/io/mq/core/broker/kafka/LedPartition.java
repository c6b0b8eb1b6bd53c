package io.mq.core.broker.kafka;

import io.mq.core.broker.shard.Shard;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.storage.SegmentLog;

/** A partition whose shard this node led at the time of the lookup. */
public final class LedPartition {

    private final Topic topic;
    final PartitionId id;
    final Shard shard;
    final SegmentLog log;

    LedPartition(Topic topic, PartitionId id, Shard shard, SegmentLog log) {
        this.topic = topic;
        this.id = id;
        this.shard = shard;
        this.log = log;
    }

    public Topic topic() {
        return topic;
    }

    public int number() {
        return id.partition();
    }

    public long start() {
        return log.start();
    }

    /** Returns whether the partition checks the producer's sequence numbers. An unknown producer may start at any. */
    public boolean knowsProducer(long producerId) {
        return shard.state().producers().hasSequences(producerId, id);
    }
}
