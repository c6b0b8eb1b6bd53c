package io.mq.core.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.shard.SlowJournal;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.producer.AdoptProducerCommand;
import io.mq.core.command.producer.OpenProducerCommand.Opened;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests opening a producer on two shards: the catalog shard and one other shard, each with its own journal. */
class ProducerOpenerTest {

    private static final long PRODUCER = 7;
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Topic TOPIC =
            new Topic(1, "orders", 2, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW, 2);

    private final ShardDataFixture catalog = ShardDataFixture.open(new SimulatedDisk(), new InMemoryCheckpointStore());
    private final ShardDataFixture other = ShardDataFixture.open(new SimulatedDisk(), new InMemoryCheckpointStore());
    private final SlowJournal otherJournal = new SlowJournal(other.data().journal());
    private final SlowJournal barriers = new SlowJournal(catalog.data().journal());
    private final Shards shards = new Shards(
            List.of(
                    new Shard(0, catalog.data(), catalog.data().journal(), Leadership.ALONE, new Barriers(barriers)),
                    new Shard(1, other.data(), otherJournal, Leadership.ALONE, new Barriers(otherJournal))),
            true);
    private final ProducerOpener opener =
            new ProducerOpener(shards, new ProducerLimiter(shards, 10, 10), InstantSource.fixed(ShardDataFixture.NOW));

    @BeforeEach
    void putTopic() {
        for (ShardDataFixture shard : List.of(catalog, other)) {
            shard.data().journal().submit(new PutTopicCommand(TOPIC)).join();
        }
    }

    @AfterEach
    void close() throws IOException {
        catalog.close();
        other.close();
    }

    private static AdoptProducerCommand epochCommand(int epoch) {
        return new AdoptProducerCommand(PRODUCER, epoch, TOPIC.id(), ShardDataFixture.NOW);
    }

    private int epochIn(ShardDataFixture shard) {
        return shard.data().state().producers().find(PRODUCER).orElseThrow().epoch();
    }

    private static ProducerOpenRequest only(int shard) {
        return new ProducerOpenRequest("t", PRODUCER, OptionalInt.empty(), OptionalInt.of(shard));
    }

    private static ProducerOpenRequest after(int epoch) {
        return new ProducerOpenRequest("t", PRODUCER, OptionalInt.of(epoch), OptionalInt.empty());
    }

    private static void assertFenced(CompletableFuture<Opened> opening) {
        assertThat(opening)
                .failsWithin(SOON)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(BrokerException.class)
                .satisfies(failure -> assertThat(((BrokerException) failure.getCause()).reason())
                        .isEqualTo(Reason.PRODUCER_FENCED));
    }

    private Opened open() {
        return opener.open(TOPIC, ProducerOpenRequest.of("t", PRODUCER)).join();
    }

    @Test
    void newEpochIsPropagatedToAllShards() {
        assertThat(open().epoch()).isEqualTo(1);
        assertThat(open().epoch()).isEqualTo(2);
        assertThat(epochIn(catalog)).isEqualTo(2);
        assertThat(epochIn(other)).isEqualTo(2);
    }

    @Test
    void openingForOneShardUpdatesOnlyThatShardAndCatalog() {
        assertThat(opener.open(TOPIC, only(0)).join().epoch()).isEqualTo(1);
        assertThat(other.data().state().producers().find(PRODUCER)).isEmpty();
        assertThat(opener.open(TOPIC, only(1)).join().epoch()).isEqualTo(2);
        assertThat(epochIn(other)).isEqualTo(2);
        assertThatThrownBy(() -> opener.open(TOPIC, only(2)))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("expected 0 to 1, found 2");
        assertThat(epochIn(catalog)).isEqualTo(2);
    }

    @Test
    void producerExpiredFromCatalogContinuesWithNextEpoch() {
        other.data().journal().submit(epochCommand(9)).join();
        assertThat(open().epoch()).isEqualTo(10);
        assertThat(epochIn(catalog)).isEqualTo(10);
        assertThat(epochIn(other)).isEqualTo(10);
    }

    /**
     * The other shard rejects the open request, because it already has epoch 9 for the producer. This node's catalog
     * replica has not applied epoch 9 yet, so the producer seems to have expired from the catalog. The opener would
     * normally retry with a higher epoch, but here that would fence the active producer. It must therefore wait for the
     * replica to catch up before it decides whether to retry.
     */
    @Test
    void laggingCatalogReplicaDoesNotFenceCurrentEpoch() {
        other.data().journal().submit(epochCommand(9)).join();
        barriers.hold();
        CompletableFuture<Opened> opening = opener.open(TOPIC, ProducerOpenRequest.of("t", PRODUCER));
        barriers.awaitHeld();
        catalog.data().journal().submit(epochCommand(9)).join();
        barriers.release();
        assertFenced(opening);
        assertThat(epochIn(catalog)).isEqualTo(9);
        assertThat(epochIn(other)).isEqualTo(9);
    }

    /**
     * A client abandons a stream that is slow to open, and opens another. The slow stream must not fence the new one.
     */
    @Test
    void slowOpenDoesNotFenceNewerEpoch() {
        otherJournal.hold();
        CompletableFuture<Opened> slow = opener.open(TOPIC, ProducerOpenRequest.of("t", PRODUCER));
        otherJournal.awaitHeld();
        Opened next = open();
        otherJournal.release();
        assertFenced(slow);
        assertThat(next.epoch()).isEqualTo(2);
        assertThat(epochIn(catalog)).isEqualTo(2);
        assertThat(epochIn(other)).isEqualTo(2);
    }

    /**
     * A forwarded request to open a producer can be delayed until after the client's retry has succeeded. The producer
     * has a newer epoch by then, so the delayed request must be rejected.
     */
    @Test
    void rejectsStalePreviousEpoch() {
        assertThat(opener.open(TOPIC, after(0)).join().epoch()).isEqualTo(1);
        assertFenced(opener.open(TOPIC, after(0)));
        assertThat(epochIn(other)).isEqualTo(1);
        assertThat(opener.open(TOPIC, after(1)).join().epoch()).isEqualTo(2);
        assertFenced(opener.open(TOPIC, after(1)));
        assertThat(epochIn(catalog)).isEqualTo(2);
    }

    @Test
    void acceptsCurrentEpochAsPreviousEvenIfCatalogHasExpiredProducer() {
        other.data().journal().submit(epochCommand(9)).join();
        assertThat(opener.open(TOPIC, after(9)).join().epoch()).isEqualTo(10);
        assertFenced(opener.open(TOPIC, after(8)));
        assertThat(epochIn(other)).isEqualTo(10);
    }

    @Test
    void rejectsStalePreviousEpochEvenIfCatalogHasExpiredProducer() {
        other.data().journal().submit(epochCommand(9)).join();
        assertFenced(opener.open(TOPIC, after(5)));
        assertThat(epochIn(other)).isEqualTo(9);
    }
}
