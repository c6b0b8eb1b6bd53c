package io.mq.core.broker.compaction;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.topic.Topics;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.Due;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.state.store.RetentionHoldState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a compacted topic accepts. */
class CompactedTopicTest {

    private static final TopicConfig COMPACTED =
            TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT);
    private static final Due LATER = new Due.After(Duration.ofHours(1));

    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), new SimulatedDisk());
    private Broker broker;

    @BeforeEach
    void start() {
        broker = fixture.set("mq.retention.interval", "100ms").start();
        broker.topics().create("t", 2, COMPACTED).join();
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private static RecordBatch batch(Compression codec, Record last) {
        BatchBuilder builder = new BatchBuilder(codec);
        builder.add(record("k", "compressible ".repeat(100)));
        builder.add(last);
        return builder.build();
    }

    private CompletableFuture<?> publish(Record record, Due due) {
        return broker.publisher()
                .publish(new PublishRequest("t", OptionalInt.of(0), record, false, Optional.empty(), due));
    }

    private CompletableFuture<?> publish(OptionalInt partition, RecordBatch batch, Due due) {
        return broker.batchPublisher().publish("t", partition, batch, Optional.empty(), due);
    }

    private CompletableFuture<?> transact(OptionalInt partition, List<Record> records, Optional<RecordBatch> batch) {
        TransactionRequest.Publish publish = new TransactionRequest.Publish("t", partition, records, batch, Due.NOW);
        return broker.transactions()
                .transact("", new TransactionRequest(Optional.empty(), List.of(publish), List.of(), List.of()));
    }

    private List<Function<Record, CompletableFuture<?>>> everyPath() {
        OptionalInt first = OptionalInt.of(0);
        return List.of(
                record -> publish(record, Due.NOW),
                record -> publish(record, LATER),
                record -> publish(first, batch(Compression.NONE, record), Due.NOW),
                record -> publish(first, batch(Compression.ZSTD, record), Due.NOW),
                record -> publish(first, batch(Compression.LZ4, record), LATER),
                record -> broker.publisher()
                        .collect(
                                "t",
                                Optional.empty(),
                                bulk -> bulk.add(first, record, Optional.empty()),
                                Runnable::run),
                record -> transact(first, List.of(record), Optional.empty()),
                record -> transact(first, List.of(), Optional.of(batch(Compression.ZSTD, record))));
    }

    private static void assertRefused(Supplier<CompletableFuture<?>> call, String text) {
        assertThatThrownBy(() -> call.get().join()).hasMessageContaining(text);
    }

    @Test
    void everyPathRequiresKeyAndRefusesExpiry() {
        for (Function<Record, CompletableFuture<?>> path : everyPath()) {
            assertRefused(() -> path.apply(record("v")), "key is missing");
            assertRefused(() -> path.apply(record("k", "v", new Record.Header(Record.TTL_HEADER, "5"))), "ttl is not");
            assertRefused(
                    () -> path.apply(record("k", "v", new Record.Header(Record.EXPIRES_HEADER, "5"))), "ttl is not");
        }
        assertThat(broker.topics().describe("t").messages()).isZero();
        everyPath()
                .forEach(path -> path.apply(record("", "an empty key is a key")).join());
    }

    @Test
    void addingPartitionsWarnsOfTombstonesInTheLog() {
        String effect = "tombstones no longer remove";
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(Topics.class.getName());
        logger.setFilter(line -> lines.add(new SimpleFormatter().formatMessage(line)));
        try {
            broker.topics().alter("t", 3, TopicConfig.DEFAULTS).join();
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines).anyMatch(line -> line.contains("'t' now has 3 partitions") && line.contains(effect));
    }

    @Test
    void batchMustNameItsPartition() {
        RecordBatch batch = batch(Compression.NONE, record("k", "v"));
        assertRefused(() -> publish(OptionalInt.empty(), batch, Due.NOW), "partition must be set");
        assertRefused(() -> transact(OptionalInt.empty(), List.of(), Optional.of(batch)), "partition must be set");
    }

    @Test
    void queueWorkerIsRefusedWithoutCreatingItsGroup() {
        WorkRequest request = new WorkRequest("t", "g", "w", "test", Optional.empty());
        assertRefused(() -> broker.queues().receive(request, 1, Duration.ZERO), "read it with a log group");
        assertThat(broker.knowsGroup("g")).isFalse();
    }

    @Test
    @Tag("slow")
    void retentionHoldDoesNotEndByItself() throws IOException {
        publish(record("k", "v"), Due.NOW).join();
        broker = fixture.restartWith(RetentionHoldState::withHold);
        await().during(Duration.ofMillis(2500))
                .until(() -> broker.retentionHold().warning().isPresent());
    }

    @Test
    void retentionAppliesOnlyIfThePolicyIncludesIt() {
        TopicConfig brief = TopicConfig.DEFAULTS.with(TopicSetting.RETENTION, Duration.ofMinutes(1));
        broker.topics().alter("t", 0, brief).join();
        // Retention checks the topics in the order of their names.
        broker.topics()
                .create("u", 1, brief.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT_DELETE))
                .join();
        publish(record("k", "kept"), Due.NOW).join();
        broker.publisher()
                .publish(BrokerFixture.request("u", record("k", "deleted")))
                .join();

        fixture.passTime(Duration.ofHours(1));

        await().until(() -> broker.topics().describe("u").messages() == 0);
        assertThat(fixture.fetch("t", 0, 0)).containsExactly("kept");
    }
}
