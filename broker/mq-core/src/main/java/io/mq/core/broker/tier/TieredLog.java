package io.mq.core.broker.tier;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.SegmentLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A partition of a topic that has a local retention. Side logs are never tiered. */
record TieredLog(Shard shard, Topic topic, PartitionId id, SegmentLog log) {

    static List<TieredLog> all(Shards shards) {
        List<TieredLog> all = new ArrayList<>();
        for (Shard shard : shards.all()) {
            if (shard.data().isFrozen()) {
                continue;
            }
            for (Topic topic : shard.state().catalog().topics()) {
                for (int i = 0; isTiered(topic) && i < topic.partitions(); i++) {
                    PartitionId id = topic.partition(i);
                    shard.state().logs().find(id).ifPresent(log -> all.add(new TieredLog(shard, topic, id, log)));
                }
            }
        }
        return all;
    }

    private static boolean isTiered(Topic topic) {
        return topic.config().localRetention().isPresent();
    }

    @Override
    public String toString() {
        return "topic '%s', partition %d".formatted(topic.name(), id.partition());
    }

    LogTier tier() {
        return log.tier();
    }

    Duration localRetention() {
        return topic.config().localRetention().orElseThrow();
    }

    /** Returns false if the topic has been deleted, or a snapshot has replaced the log. */
    boolean isCurrent() {
        return shard.state().logs().find(id).filter(current -> current == log).isPresent();
    }
}
