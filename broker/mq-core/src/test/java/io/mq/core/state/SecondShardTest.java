package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.batch.Records;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.checkpoint.StateImageCodec;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.producer.AdoptProducerCommand;
import io.mq.core.command.producer.OpenProducerCommand.Opened;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Placements;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the state of the second of three shards. */
class SecondShardTest {

    private static final Instant NOW = Instant.ofEpochMilli(1_000);

    private StateFixture fixture;

    @BeforeEach
    void openShard() throws IOException {
        fixture = StateFixture.ofShard(1);
    }

    private static Topic topic(int id, String name, int partitions) {
        return new Topic(id, name, partitions, TopicConfig.DEFAULTS, 4096, NOW, 3);
    }

    private Topic put(Topic topic) {
        return fixture.applyAndReveal(new PutTopicCommand(topic));
    }

    private List<Integer> held(Topic topic) {
        return IntStream.range(0, topic.partitions())
                .filter(partition ->
                        fixture.state().logs().find(topic.partition(partition)).isPresent())
                .boxed()
                .toList();
    }

    private void append(Topic topic, int partition) {
        fixture.applyAndReveal(
                new AppendCommand(topic.partition(partition), Records.stamped(0, 1, Records.record("x"))));
    }

    @Test
    void shardHoldsOnlyItsAssignedPartitions() {
        Topic orders = put(topic(4, "orders", 7));
        assertThat(held(orders)).containsExactly(0, 3, 6);
        assertThat(held(put(topic(5, "one", 1)))).isEmpty();
    }

    private StateImage checkpoint(InMemoryCheckpointStore store) throws IOException {
        store.save(fixture.state().takeDelta(fixture.position()).orElseThrow());
        return store.load();
    }

    @Test
    void explicitPlacementIsAppliedAndSurvivesRestart() throws IOException {
        Placement placement = new Placement(Stream.of(0, 1, 1)
                .map(shard -> List.of(new Placement.Part(0, shard)))
                .toList());
        Topic orders = topic(4, "orders", 3).with(placement);
        fixture.state().beginWithNewestLevel();
        fixture.applyAndReveal(StateFixture.journaled(new PutTopicCommand(orders)));
        assertThat(held(orders)).containsExactly(1, 2);

        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StateImageCodec.encode(checkpoint(new InMemoryCheckpointStore()), new DataOutputStream(bytes));
        fixture.close();
        fixture = StateFixture.restore(
                fixture.disk(),
                StateImageCodec.decode(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()))),
                1);

        assertThat(held(orders)).containsExactly(1, 2);
        assertThat(fixture.state().catalog().find(4)).hasValue(orders);
    }

    @Test
    void placementThatTheFirstReleaseDidNotStoreIsInTheNextCheckpoint() throws IOException {
        Topic orders = put(topic(4, "orders", 7));
        StateImage older = checkpoint(new InMemoryCheckpointStore()).with(Placements.BY_TOPIC, Map.of());
        InMemoryCheckpointStore store = new InMemoryCheckpointStore(older);
        fixture.close();

        fixture = StateFixture.restore(fixture.disk(), older, 1);

        assertThat(checkpoint(store).rows(Placements.BY_TOPIC)).containsOnly(Map.entry(4, orders.placement()));
        fixture.apply(new DeleteTopicCommand(4));
        assertThat(checkpoint(store).rows(Placements.BY_TOPIC)).isEmpty();
    }

    @Test
    void partitionCountGrowsButNeverShrinks() {
        put(topic(4, "orders", 4));
        append(topic(4, "orders", 4), 3);
        assertThat(held(put(topic(4, "orders", 7)))).containsExactly(0, 3, 6);
        assertThat(put(topic(4, "orders", 2)).partitions()).isEqualTo(7);
        assertThat(fixture.state().logs().find(topic(4, "orders", 7).partition(3)))
                .hasValueSatisfying(log -> assertThat(log.end()).isEqualTo(1));
    }

    @Test
    void recreatedTopicReplacesTheOldTopic() {
        Topic old = put(topic(4, "orders", 4));
        Topic anew = put(topic(8, "orders", 4));
        assertThat(held(old)).isEmpty();
        assertThat(held(anew)).containsExactly(2);
        assertThat(fixture.state().catalog().find("orders")).hasValue(anew);
    }

    /** A late command about the deleted topic must not delete the messages of the recreated topic. */
    @Test
    void lateCommandForARecreatedTopicChangesNothing() {
        Topic anew = put(topic(8, "orders", 4));
        append(anew, 2);
        assertThat(put(topic(4, "orders", 4))).isEqualTo(anew);
        assertThat(fixture.state().logs().find(anew.partition(2)))
                .hasValueSatisfying(log -> assertThat(log.end()).isEqualTo(1));
        assertThat(fixture.state().catalog().topics()).containsExactly(anew);
    }

    @Test
    void adoptingAProducerEpochFencesEarlierEpochs() {
        Topic orders = put(topic(4, "orders", 4));
        Opened opened = fixture.apply(new AdoptProducerCommand(7, 5, orders.id(), NOW));
        assertThat(opened.epoch()).isEqualTo(5);
        BrokerException refusal = catchThrowableOfType(
                BrokerException.class, () -> fixture.apply(new AdoptProducerCommand(7, 4, orders.id(), NOW)));
        assertThat(refusal.reason()).isEqualTo(Reason.PRODUCER_FENCED);
        assertThat(refusal.metadata()).containsEntry("epoch", "5");
        assertThat(fixture.apply(new AdoptProducerCommand(7, 5, orders.id(), NOW))
                        .epoch())
                .isEqualTo(5);
    }

    @Test
    void barrierChangesNothing() {
        assertThat(fixture.apply(new BarrierCommand())).isTrue();
        assertThat(fixture.state().catalog().topics()).isEmpty();
    }

    @Test
    void catalogDistinguishesDeletedTopicsFromUnassignedIds() throws IOException {
        StateFixture catalog = StateFixture.create();
        int id = catalog.applyAndReveal(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, NOW))
                .topic()
                .id();
        assertThat(catalog.state().hasDeleted(id)).isFalse();
        assertThat(catalog.state().hasDeleted(id + 1)).isFalse();
        catalog.apply(new DeleteTopicCommand(id));
        assertThat(catalog.state().hasDeleted(id)).isTrue();
    }
}
