package io.mq.core.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupRegistryTest {

    private static final Topic TOPIC =
            new Topic(2, "orders", 2, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW, 2);

    private final ShardDataFixture catalog = ShardDataFixture.ofShard(0);
    private final ShardDataFixture other = ShardDataFixture.ofShard(1);
    private final Shards shards = new Shards(
            List.of(new Shard(0, catalog.data(), Leadership.ALONE), new Shard(1, other.data(), Leadership.ALONE)),
            false);
    private final GroupRegistry registry = new GroupRegistry(shards, InstantSource.fixed(ShardDataFixture.NOW));

    @AfterEach
    void close() throws IOException {
        other.close();
        catalog.close();
    }

    /** Propagates the catalog's groups, and returns the names of the groups that each shard then has. */
    private List<List<String>> propagate() {
        shards.passBarriers().join();
        registry.propagate();
        shards.passBarriers().join();
        return shards.all().stream()
                .map(shard -> shard.state()
                        .groups()
                        .all()
                        .map(GroupRecord::name)
                        .sorted()
                        .toList())
                .toList();
    }

    @Test
    void groupRecordStaysInAllShardsUntilGroupIsDeletedOrHasNoOffsets() {
        for (Shard shard : shards.all()) {
            shard.journal().submit(new RaiseLevelCommand(FeatureLevels.NEWEST)).join();
            shard.journal().submit(new PutTopicCommand(TOPIC)).join();
        }
        registry.register("empty");
        registry.register("reading");
        other.data()
                .journal()
                .submit(new CommitOffsetCommand("reading", TOPIC.partition(1), 0, "", ShardDataFixture.NOW))
                .join();
        assertThat(propagate()).containsOnly(List.of("empty", "reading"));

        registry.sweep();
        assertThat(propagate()).containsOnly(List.of("empty", "reading"));
        registry.sweep();
        assertThat(propagate()).containsOnly(List.of("reading"));

        catalog.data().journal().submit(new DeleteGroupCommand("reading")).join();
        assertThat(propagate()).containsOnly(List.of());
    }
}
