package io.mq.core.message.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.MessageId;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicConfigTest {

    private static TopicConfig retention(Duration retention) {
        return new TopicConfig(Optional.of(retention), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());
    }

    private static TopicConfig bytes(long retentionBytes) {
        return new TopicConfig(
                Optional.empty(), OptionalLong.of(retentionBytes), OptionalInt.empty(), Optional.empty());
    }

    private static TopicConfig messageMax(int bytes) {
        return new TopicConfig(Optional.empty(), OptionalLong.empty(), OptionalInt.of(bytes), Optional.empty());
    }

    private static TopicConfig validating(boolean validateCompressed) {
        return new TopicConfig(
                Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), Optional.of(validateCompressed));
    }

    private static void assertRefused(Runnable making, String field) {
        BrokerException refusal = catchThrowableOfType(BrokerException.class, making::run);
        assertThat(refusal.reason()).isEqualTo(Reason.INVALID_FIELD);
        assertThat(refusal.metadata()).containsEntry("field", field);
        assertThat(refusal).hasMessageContaining(field);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "PT-1S", "PT0.0009S", "PT9223372036854775807S", "PT-9223372036854775807S"})
    void rejectsRetentionOutOfRange(Duration retention) {
        assertRefused(() -> retention(retention), "config.retention");
    }

    @Test
    void shortestAndLongestRetentionAreAllowed() {
        assertThat(retention(Duration.ofMillis(1)).retention()).hasValue(Duration.ofMillis(1));
        assertThat(retention(TopicConfig.FOREVER).retention()).hasValue(TopicConfig.FOREVER);
    }

    /** The journal stores milliseconds, so a more precise value would change after a restart. */
    @Test
    void retentionIsKeptInWholeMilliseconds() {
        assertThat(retention(Duration.ofNanos(1_500_000))).isEqualTo(retention(Duration.ofMillis(1)));
    }

    private static TopicConfig kafka(Map<String, String> values) {
        return TopicConfig.DEFAULTS.with(TopicSetting.KAFKA_CONFIG, new KafkaTopicConfig(new TreeMap<>(values)));
    }

    @Test
    void storedResetRemovesOnlyItsSetting() {
        TopicConfig change = bytes(5).withReset(TopicSetting.RETENTION);
        ByteBuffer stored = ByteBuffer.allocate(Packer.sizeOf(change::pack));
        change.pack(new Packer(stored));

        TopicConfig read = TopicConfig.unpack(new Unpacker(stored.flip()));

        assertThat(read).isEqualTo(change);
        assertThat(read.retention()).isEmpty();
        assertThat(retention(Duration.ofDays(1)).plus(messageMax(7)).with(read))
                .isEqualTo(bytes(5).plus(messageMax(7)));
    }

    @Test
    void changeMergesKafkaSettings() {
        TopicConfig config = kafka(Map.of("a", "1", "b", "2"));

        assertThat(config.with(kafka(Map.of("b", "", "c", "3")))).isEqualTo(kafka(Map.of("a", "1", "c", "3")));
        assertThat(config.with(kafka(Map.of("a", "", "b", "")))).isEqualTo(TopicConfig.DEFAULTS);
        assertThat(config.with(kafka(Map.of()))).isEqualTo(TopicConfig.DEFAULTS);
        String half = "x".repeat(KafkaTopicConfig.BYTES_MAX / 2);
        assertRefused(() -> kafka(Map.of("a", half)).with(kafka(Map.of("b", half))), "config.kafka_config");
    }

    @Test
    void sizeLimitsMustBePositive() {
        assertRefused(() -> bytes(0), "config.retention_bytes");
        assertRefused(() -> bytes(-1), "config.retention_bytes");
        assertRefused(() -> messageMax(0), "config.message_bytes_max");
        assertRefused(() -> messageMax(Integer.MIN_VALUE), "config.message_bytes_max");
    }

    @Test
    void partialUpdateChangesOnlyTheGivenSettings() {
        TopicConfig present = new TopicConfig(
                Optional.of(Duration.ofDays(1)), OptionalLong.of(1000), OptionalInt.of(100), Optional.of(true));
        assertThat(present.with(TopicConfig.DEFAULTS)).isEqualTo(present);
        assertThat(present.with(retention(Duration.ofDays(2))))
                .isEqualTo(new TopicConfig(
                        Optional.of(Duration.ofDays(2)),
                        OptionalLong.of(1000),
                        OptionalInt.of(100),
                        Optional.of(true)));
        assertThat(present.with(bytes(5)).retentionBytes()).hasValue(5);
        assertThat(present.with(messageMax(7)).messageBytesMax()).hasValue(7);
        assertThat(present.with(validating(false)).validateCompressed()).hasValue(false);
        assertThat(TopicConfig.DEFAULTS.with(validating(true))).isEqualTo(validating(true));
    }

    @Test
    void alteredTopicKeepsIdNameSegmentBytesAndCreationTime() {
        Topic topic = new Topic(7, "orders", 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH);
        assertThat(topic.with(3, bytes(9))).isEqualTo(new Topic(7, "orders", 3, bytes(9), 4096, Instant.EPOCH));
    }

    @Test
    void partitionsAreOrderedByTopicThenNumber() {
        assertThat(new PartitionId(1, 9)).isLessThan(new PartitionId(2, 0));
        assertThat(new PartitionId(2, 1)).isGreaterThan(new PartitionId(2, 0));
        assertThat(MessageId.of(new PartitionId(7, 2), 40)).isEqualTo("7-2-40");
    }
}
