package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.ExtendedRecords;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Null payloads, create times, and binary, null or repeated headers survive every way of sending and copying. */
class RecordFieldsTest extends WithRealBroker {

    private static final Record RECORD = ExtendedRecords.tombstone("k");

    private static Message message() {
        Message message = Message.tombstone("k")
                .withCreateTime(Instant.ofEpochMilli(RECORD.createTimeMillis().orElseThrow()));
        for (Header header : RECORD.headers()) {
            message = message.withHeader(header);
        }
        return message;
    }

    private List<ConsumedMessage> consume(String topic, int count) {
        List<ConsumedMessage> messages = new ArrayList<>();
        try (Consumer consumer = client.consumer(ConsumerConfig.alone(topic).build())) {
            while (messages.size() < count) {
                consumer.poll(HOUR).forEach(messages::add);
            }
        }
        return messages;
    }

    @Test
    void batchesSchedulesAndTransactionsReachConsumersAndWorkers() {
        producer.send(message()).join();
        producer.schedule(message(), Duration.ofMillis(50)).join();
        Transaction transaction = client.transaction();
        transaction.send(TOPIC, message());
        transaction.schedule(TOPIC, message(), Duration.ofMillis(50));
        transaction.commit();

        assertThat(consume(TOPIC, 4)).allSatisfy(consumed -> {
            assertThat(consumed.toMessage().record()).isEqualTo(RECORD);
            assertThat(consumed.isTombstone()).isTrue();
            assertThat(consumed.createTime()).contains(Instant.parse("2023-11-14T22:13:20.123Z"));
            assertThat(consumed.header("binary")).isEmpty();
        });
        LeasedMessage leased = next(client.receiver(receiving().build()));
        assertThat(leased.toMessage().record()).isEqualTo(RECORD);
        assertThat(leased.headers()).isEqualTo(Map.of("twice", "2"));
    }

    @Test
    void deadLettersEditsAndRedrivesKeepThem() {
        producer.send(message()).join();
        try (QueueWorker _ = work(config(), message -> {
            throw SettleException.reject("unknown key");
        })) {
            eventually(() -> assertThat(queueStats().dead()).isOne());
        }

        Record dead = consume(TOPIC + ".dlq", 1).get(0).toMessage().record();
        QueuedMessage edited = queue.edit(at(0), Map.of("by", "me")).join();
        queue.redrive(List.of(at(0)), 0).join();

        assertThat(dead.without(header -> header.name().startsWith(Record.DEAD_LETTER_PREFIX)))
                .isEqualTo(RECORD);
        assertThat(edited.original().orElseThrow().toMessage().record()).isEqualTo(RECORD);
        assertThat(next(client.receiver(receiving().build())).toMessage().record())
                .isEqualTo(RECORD.with(List.of(new Header("by", "me"))));
    }

    @Test
    @Tag("slow")
    void groupReadsAndCommitsAcrossTheGapsOfCompaction() throws IOException {
        broker.stop();
        broker.start(Map.of("mq.retention.interval", "100ms", "mq.checkpoint.interval", "100ms"));
        CleanupSettings cleanup = CleanupSettings.of(CleanupPolicy.COMPACT).withCompactionLagMax(Duration.ofMillis(1));
        // The client may not have reconnected yet.
        eventually(() -> assertThat(admin.createTopic("table", 1, TopicSettings.NONE.withCleanup(cleanup)))
                .succeedsWithin(HOUR));
        Transaction oneBatch = client.transaction();
        Stream.of("a", "b", "a", "c", "a", "d")
                .forEach(key -> oneBatch.send("table", Message.of("v").withKey(key)));
        oneBatch.send("table", Message.tombstone("d"));
        oneBatch.commit();
        eventually(() -> assertThat(consume("table", 1).get(0).offset()).isOne());

        List<Long> offsets = new ArrayList<>();
        try (Consumer consumer = client.consumer(
                ConsumerConfig.group("readers", "table").pollMessagesMax(1).build())) {
            while (offsets.size() < 4) {
                consumer.poll(HOUR).forEach(message -> offsets.add(message.offset()));
            }
            consumer.commitSync();
        }

        assertThat(offsets).containsExactly(1L, 3L, 4L, 6L);
        assertThat(admin.describeGroup("readers").join().lag()).isZero();
    }

    @Test
    void cleanupSettingsAreSetAndChanged() {
        CleanupSettings cleanup = CleanupSettings.of(CleanupPolicy.COMPACT_DELETE)
                .withTombstoneRetention(Duration.ZERO)
                .withCompactionLagMax(HOUR);
        admin.createTopic("table", 1).join();

        admin.alterTopic("table", OptionalInt.empty(), TopicSettings.NONE.withCleanup(cleanup))
                .join();
        TopicSettings change =
                TopicSettings.NONE.withCleanup(CleanupSettings.NONE.withCompactionLagMin(Duration.ofMinutes(1)));

        assertThat(admin.alterTopic("table", OptionalInt.empty(), change)
                        .join()
                        .settings()
                        .cleanup())
                .isEqualTo(cleanup.withCompactionLagMin(Duration.ofMinutes(1)));
    }
}
