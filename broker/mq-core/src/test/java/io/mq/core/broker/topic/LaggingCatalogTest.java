package io.mq.core.broker.topic;

import static io.mq.core.broker.shard.ShardDataFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.group.GroupRegistry;
import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.group.PutGroupRecordCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.journal.Journal;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the leader of a shard whose replica of the catalog is behind. */
class LaggingCatalogTest {

    private static final Topic HOUR = retaining(Duration.ofHours(1));
    private static final Topic DAY = retaining(Duration.ofDays(1));
    private static final Topic WEEK = retaining(Duration.ofDays(7));

    private final ShardDataFixture catalog = ShardDataFixture.ofShard(0);
    private final ShardDataFixture other = ShardDataFixture.ofShard(1);
    private final List<CompletableFuture<Void>> barriers = new ArrayList<>();
    private final Shards shards = new Shards(
            List.of(
                    new Shard(0, catalog.data(), catalog.data().journal(), Leadership.ALONE, heldBarriers()),
                    new Shard(1, other.data(), Leadership.ALONE)),
            true);
    private final TopicPropagator propagator = new TopicPropagator(shards);

    private static Topic retaining(Duration time) {
        TopicConfig config = TopicConfig.DEFAULTS.with(TopicSetting.RETENTION, time);
        return new Topic(2, "orders", 2, config, ShardDataFixture.SEGMENT_BYTES, NOW, 2);
    }

    private Barriers heldBarriers() {
        return new Barriers((Journal) Proxy.newProxyInstance(
                Journal.class.getClassLoader(), new Class<?>[] {Journal.class}, (proxy, method, arguments) -> {
                    CompletableFuture<Void> barrier = new CompletableFuture<>();
                    barriers.add(barrier);
                    return barrier;
                }));
    }

    private static void apply(ShardDataFixture shard, Command<?> command) {
        shard.data().journal().submit(command).join();
    }

    private void passBarriers() {
        List.copyOf(barriers).forEach(barrier -> barrier.complete(null));
        shards.caughtUp(shards.others()).join();
    }

    private Optional<TopicConfig> copy() {
        return other.topic("orders").map(Topic::config);
    }

    @BeforeEach
    void createTopic() {
        for (ShardDataFixture shard : List.of(catalog, other)) {
            apply(shard, new RaiseLevelCommand(FeatureLevels.NEWEST));
            apply(shard, new PutTopicCommand(HOUR));
        }
    }

    @AfterEach
    void close() throws IOException {
        other.close();
        catalog.close();
    }

    @Test
    void oldSettingsAreNotWrittenBack() {
        apply(other, new PutTopicCommand(DAY));
        propagator.reconcile();
        apply(catalog, new PutTopicCommand(DAY));
        passBarriers();

        assertThat(copy()).contains(DAY.config());
    }

    @Test
    void changeDuringTheBarrierIsNotOverwritten() {
        apply(catalog, new PutTopicCommand(DAY));
        propagator.reconcile();
        apply(other, new PutTopicCommand(WEEK));
        passBarriers();

        assertThat(copy()).contains(WEEK.config());
    }

    @Test
    void deletedTopicIsNotCreatedAgain() {
        apply(other, new DeleteTopicCommand(HOUR.id()));
        propagator.reconcile();
        apply(catalog, new DeleteTopicCommand(HOUR.id()));
        passBarriers();

        assertThat(copy()).isEmpty();
    }

    @Test
    void recordOfANewGroupIsNotDeleted() {
        GroupRecord group = new GroupRecord("billing", GroupRecord.Kind.LOG, NOW);
        apply(other, new PutGroupRecordCommand(group));
        new GroupRegistry(shards, InstantSource.fixed(NOW)).propagate();
        apply(catalog, new PutGroupRecordCommand(group));
        passBarriers();

        assertThat(other.data().state().groups().all()).containsExactly(group);
    }

    @Test
    void missedChangeIsCopiedAfterOneBarrier() {
        propagator.reconcile();
        assertThat(barriers).isEmpty();

        apply(catalog, new PutTopicCommand(DAY));
        propagator.reconcile();
        propagator.reconcile();
        passBarriers();

        assertThat(copy()).contains(DAY.config());
        assertThat(barriers).hasSize(1);
    }
}
