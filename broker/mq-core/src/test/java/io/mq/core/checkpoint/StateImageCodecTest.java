package io.mq.core.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.batch.Seeds;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.SampleRows;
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
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateImageCodecTest {

    private static final int HEADER_BYTES = 24;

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
            StateImage image =
                    atLevel(image(random), random.nextInt(FeatureLevels.RELEASE_0_6, FeatureLevels.NEWEST + 1));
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

    @Test
    void unknownTableIsRefused() throws IOException {
        byte[] bytes = encoded(atLevel(StateImage.EMPTY, FeatureLevels.NEWEST));
        bytes[HEADER_BYTES + Integer.BYTES + Short.BYTES] = 'c';

        assertThatIOException()
                .isThrownBy(() -> decoded(bytes))
                .withMessage(
                        "the state has the table 'chard_number', which this node does not know; upgrade this node");
    }

    @ParameterizedTest
    @CsvSource({"1, 16", "9, 16", "10, 16", "11, 17"})
    void versionFollowsTheFeatureLevel(int level, byte version) throws IOException {
        StateImage image = SampleRows.withQueueSettings(SampleRows.withPlacementAndGroup(image(new Random(level))))
                .with(TopicKeys.KEYS, Map.of(9L, new TopicKey(1, 9, 7, new byte[] {1, 2})))
                .withRow(TopicKeys.ENCRYPTION, new TopicKeys.Encryption(7, false))
                .with(Generations.LATEST, Map.of(new GroupOffset.Key("g", new PartitionId(1, 2)), 3L));

        byte[] bytes = encoded(atLevel(image, level));

        assertThat(bytes[3]).isEqualTo(version);
        assertThat(decoded(bytes)).isEqualTo(atLevel(image, level));
    }

    private static StateImage atLevel(StateImage image, long level) {
        return image.with(FeatureLevel.NUMBERS, Map.of(FeatureLevel.LEVEL, level));
    }

    /** Version 1 was written by nodes that supported only one shard, so it lacks the shard count after each topic. */
    @Test
    void firstVersionIsRead() throws IOException {
        Topic topic = new Topic(7, "t", 2, TopicConfig.DEFAULTS, 4096, Instant.ofEpochMilli(1));
        StateImage image = new StateImage(LogPosition.of(9), 8).with(Catalog.TOPICS, Map.of(topic.id(), topic));
        byte[] bytes = encoded(image);
        // Leaves out the shard count, and the row counts of all but 4 of the 28 empty tables.
        int afterTopic = bytes.length - 28 * Integer.BYTES;
        ByteBuffer first = ByteBuffer.allocate(afterTopic + 3 * Integer.BYTES)
                .put(bytes, 0, afterTopic - Integer.BYTES)
                .putInt(0, 1);

        assertThat(decoded(first.array())).isEqualTo(image);
    }

    /** Version 8 has 15 tables. It is the first that stores an offset's metadata with a four-byte length. */
    @Test
    void longMetadataOfVersion8IsRead() throws IOException {
        GroupOffset offset = new GroupOffset("g", new PartitionId(1, 2), 3, "✓".repeat(22_000), Instant.EPOCH);
        StateImage image = StateImage.EMPTY.with(GroupOffsets.OFFSETS, Map.of(offset.key(), offset));
        byte[] bytes = encoded(image);
        bytes[3] = 8;

        assertThat(decoded(Arrays.copyOf(bytes, bytes.length - 14 * Integer.BYTES)))
                .isEqualTo(image);
    }

    @Test
    void rejectsTruncatedInput() throws IOException {
        byte[] bytes = encoded(image(new Random(3)));
        byte[] cut = Arrays.copyOf(bytes, bytes.length - 1);
        assertThatIOException().isThrownBy(() -> decoded(cut)).isInstanceOf(EOFException.class);
    }
}
