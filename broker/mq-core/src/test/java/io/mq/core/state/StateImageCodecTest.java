package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.batch.Seeds;
import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.Generations;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.log.Logs;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.producer.ProducerSequences;
import io.mq.core.state.producer.ProducerSequences.StoredBatch;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.producer.ProducerStates;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StateImageCodecTest {

    private static byte[] encoded(StateImage image) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StateImageCodec.encode(image, new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static StateImage decoded(byte[] bytes) throws IOException {
        return StateImageCodec.decode(new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    private static Instant time(Random random) {
        return Instant.ofEpochMilli(random.nextLong(1L << 42));
    }

    private static PartitionId partition(Random random) {
        return new PartitionId(random.nextInt(1, 100), random.nextInt(100));
    }

    private static TopicConfig config(Random random) {
        return new TopicConfig(
                random.nextBoolean() ? Optional.empty() : Optional.of(Duration.ofMillis(1 + random.nextInt(1000))),
                random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(TopicConfig.UNLIMITED),
                random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of(1 + random.nextInt(1000)),
                random.nextInt(3) == 0 ? Optional.empty() : Optional.of(random.nextBoolean()));
    }

    private static StateImage image(Random random) {
        Map<Integer, Topic> topics = new HashMap<>();
        Map<PartitionId, LogState> logs = new HashMap<>();
        Map<GroupOffset.Key, GroupOffset> offsets = new HashMap<>();
        Map<Long, ProducerState> producers = new HashMap<>();
        Map<ProducerSequences.Key, ProducerSequences> sequences = new HashMap<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            topics.put(
                    i,
                    new Topic(
                            i,
                            "topic-ü-" + i,
                            1 + random.nextInt(9),
                            config(random),
                            4096,
                            time(random),
                            1 + random.nextInt(3)));
            logs.put(
                    partition(random),
                    new LogState(random.nextLong(), random.nextLong(), random.nextLong(), i, random.nextLong()));
            GroupOffset offset =
                    new GroupOffset("group" + i, partition(random), random.nextLong(), "note ✓", time(random));
            offsets.put(offset.key(), offset);
            ProducerState producer = new ProducerState(random.nextLong(), i, random.nextLong());
            producers.put(producer.id(), producer);
            List<StoredBatch> recent = new ArrayList<>();
            for (int j = random.nextInt(ProducerSequences.RECENT_MAX); j > 0; j--) {
                recent.add(new StoredBatch(random.nextInt(), random.nextInt(), random.nextLong()));
            }
            sequences.put(
                    new ProducerSequences.Key(random.nextLong(), partition(random)),
                    new ProducerSequences(random.nextInt(), recent));
        }
        return new StateImage(
                        new LogPosition(random.nextLong(1, 1L << 40), random.nextLong(1, 1L << 40)),
                        random.nextInt(1, 1000))
                .with(Catalog.TOPICS, topics)
                .with(Logs.LOGS, logs)
                .with(GroupOffsets.OFFSETS, offsets)
                .with(ProducerStates.PRODUCERS, producers)
                .with(ProducerStates.SEQUENCES, sequences);
    }

    @Test
    void randomImagesRoundTrip() {
        Seeds.forEach(200, random -> {
            StateImage image = image(random);
            assertThat(decoded(encoded(image))).isEqualTo(image);
        });
    }

    /** If the image used a hash map with linear probing, this test would time out. */
    @Test
    void imageHoldsManyRowsWhoseHashCodesCluster() {
        Map<GroupOffset.Key, Long> rows = new HashMap<>();
        for (int group = 0; group < 600; group++) {
            String name = "g-" + group;
            for (int partition = 0; partition < 1000; partition++) {
                rows.put(new GroupOffset.Key(name, new PartitionId(1, partition)), 1L);
            }
        }

        assertThat(StateImage.EMPTY
                        .with(Generations.LATEST, rows)
                        .rows(Generations.LATEST)
                        .size())
                .isEqualTo(rows.size());
    }

    @Test
    void emptyImageRoundTrips() throws IOException {
        assertThat(decoded(encoded(StateImage.EMPTY))).isEqualTo(StateImage.EMPTY);
    }

    @Test
    void newerVersionIsRefused() throws IOException {
        byte[] bytes = encoded(StateImage.EMPTY);
        bytes[3] = 99;
        assertThatIOException()
                .isThrownBy(() -> decoded(bytes))
                .withMessageMatching(
                        "the state has version 99, but this node reads versions up to \\d+; upgrade this node");
    }

    /** The encoder must prefer old format versions, because the node that receives the snapshot may run an older mq. */
    @Test
    void writesTheOldestVersionThatCanRepresentTheState() throws IOException {
        StateImage old = StateImage.EMPTY.with(ProducerStates.PRODUCERS, Map.of(1L, new ProducerState(1, 2, 3)));
        assertThat(encoded(old)[3]).isEqualTo((byte) 2);
        StateImage raised = old.with(FeatureLevel.NUMBERS, Map.of("feature_level", 2L));
        assertThat(encoded(raised)[3]).isEqualTo((byte) 3);
        assertThat(decoded(encoded(raised))).isEqualTo(raised);
        StateImage encrypted = raised.with(TopicKeys.KEYS, Map.of(9L, new TopicKey(1, 9, 7, new byte[] {1, 2})));
        assertThat(encoded(encrypted)[3]).isEqualTo((byte) 4);
        assertThat(decoded(encoded(encrypted))).isEqualTo(encrypted);
        StateImage assigned =
                encrypted.with(Generations.LATEST, Map.of(new GroupOffset.Key("g", new PartitionId(1, 2)), 3L));
        assertThat(encoded(assigned)[3]).isEqualTo((byte) 5);
        assertThat(decoded(encoded(assigned))).isEqualTo(assigned);
        StateImage placed = SampleRows.withPlacementAndGroup(assigned);
        assertThat(encoded(placed)[3]).isEqualTo((byte) 6);
        assertThat(decoded(encoded(placed))).isEqualTo(placed);

        StateImage queued = SampleRows.withQueueSettings(placed);
        assertThat(encoded(queued)[3]).isEqualTo((byte) 7);
        assertThat(decoded(encoded(queued))).isEqualTo(queued);
    }

    /** Version 1 was written by nodes that supported only one shard, so it lacks the shard count after each topic. */
    @Test
    void firstVersionIsRead() throws IOException {
        Topic topic = new Topic(7, "t", 2, TopicConfig.DEFAULTS, 4096, Instant.ofEpochMilli(1));
        StateImage image = new StateImage(LogPosition.of(9), 8).with(Catalog.TOPICS, Map.of(topic.id(), topic));
        ByteBuffer second = ByteBuffer.wrap(encoded(image));
        int afterTopic = second.limit() - 4 * Integer.BYTES;
        byte[] first = ByteBuffer.allocate(second.limit() - Integer.BYTES)
                .putInt(1)
                .put(second.slice(Integer.BYTES, afterTopic - 2 * Integer.BYTES))
                .put(second.slice(afterTopic, second.limit() - afterTopic))
                .array();
        assertThat(decoded(first)).isEqualTo(image);
    }

    @Test
    void rejectsTruncatedInput() throws IOException {
        byte[] bytes = encoded(image(new Random(3)));
        byte[] cut = java.util.Arrays.copyOf(bytes, bytes.length - 1);
        assertThatIOException().isThrownBy(() -> decoded(cut)).isInstanceOf(EOFException.class);
    }
}
