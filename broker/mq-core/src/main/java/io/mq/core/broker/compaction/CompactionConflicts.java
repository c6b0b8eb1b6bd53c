package io.mq.core.broker.compaction;

import io.mq.core.broker.shard.Shards;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.compaction.CompactionRules;
import io.mq.core.state.group.GroupRecords;
import java.util.stream.Stream;

/** Applies the {@link CompactionRules} of all shards, as this node knows them. Thread-safe and non-blocking. */
public final class CompactionConflicts {

    private CompactionConflicts() {}

    /** @throws BrokerException if the changed settings would conflict with compaction */
    public static void requireAlterable(Shards shards, Topic topic, TopicConfig change) {
        rules(shards).forEach(rules -> rules.requireAlterable(topic, change, settings(shards)));
    }

    /** @throws BrokerException if the topic is or was compacted */
    public static void requireQueueable(Shards shards, Topic topic) {
        rules(shards).forEach(rules -> rules.requireQueueable(topic));
    }

    static void requireNoQueueGroup(Shards shards, Topic topic) {
        rules(shards).forEach(rules -> rules.requireNoQueueGroup(topic, settings(shards)));
    }

    private static GroupRecords settings(Shards shards) {
        return shards.catalog().state().groups();
    }

    private static Stream<CompactionRules> rules(Shards shards) {
        return shards.all().stream().map(shard -> shard.state().compactionRules());
    }
}
