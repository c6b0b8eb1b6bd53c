package io.mq.core.broker.compaction;

import static io.mq.batch.Records.record;
import static io.mq.core.broker.compaction.CleanerFixture.DAY;
import static io.mq.core.broker.compaction.CleanerFixture.tombstone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.CompressedDamage;
import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.command.log.AdvanceHorizonCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.deletion.DeletionReason;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.ReadPool;
import io.mq.core.memory.Share;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.overview.Gauges;
import io.mq.core.overview.NodeReport;
import io.mq.core.state.store.RetentionHoldState;
import io.mq.core.storage.Retention;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CleanerTest {

    /** Three such messages exceed a segment. */
    private static final String LARGE = "x".repeat(30_000);

    private static final Duration HOUR = Duration.ofHours(1);

    private final CleanerFixture fixture = new CleanerFixture(new SimulatedDisk());

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private void createWithDeletedKey() {
        fixture.create(TopicConfig.DEFAULTS);
        fixture.publish(record("gone", "1"), record("kept", "1"));
        fixture.publish(tombstone("gone"), record("kept", "2"));
    }

    private void publishLarge(String... keys) {
        Stream.of(keys).forEach(key -> fixture.publish(record(key, LARGE)));
    }

    @Test
    void activeSegmentIsCompactedAfterMaximumLag() throws IOException {
        createWithDeletedKey();
        fixture.compactAfter(DAY.minusMillis(1));
        assertThat(fixture.offsets()).containsExactly(0L, 1L, 2L, 3L);
        fixture.compactAfter(Duration.ofMillis(1));
        assertThat(fixture.offsets()).containsExactly(2L, 3L);
        assertThat(fixture.node.broker().compaction().status().removedMessages())
                .isEqualTo(2);
        assertThat(fixture.node.broker().status().deletions(DeletionReason.COMPACTED))
                .isEqualTo(1);
        assertThat(fixture.memory.used()).isZero();
    }

    /** Retention keeps 30 segments, and the cleaner is 10 times as fast as the producer. */
    @Test
    void passesFinishWhileRetentionDeletes() throws IOException {
        fixture.create(TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT_DELETE));
        for (int i = 0; i < 60; i++) {
            fixture.publish(record("k" + i % 3, LARGE));
        }
        fixture.plan();
        fixture.attach(4 * 60_000);
        for (int round = 1; round <= 40; round++) {
            fixture.publish(record("k0", LARGE));
            fixture.publish(record("k1", LARGE));
            fixture.shard()
                    .journal()
                    .submit(new AdvanceLogStartCommand(fixture.partition(), 2L * round))
                    .join();
            fixture.pass(Duration.ofMinutes(2));
            fixture.plan();
            for (int tick = 0; tick < 10; tick++) {
                fixture.clean();
            }
        }
        CompactionStatus status = fixture.node.broker().compaction().status();
        assertThat(status.removedMessages()).isPositive();
        fixture.assertMatchesModel();
    }

    @Test
    void closedSegmentsAreCompactedOnceTheyAreAsLargeAsTheCleanPart() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        publishLarge("a", "b", "c", "d", "a");
        fixture.plan();
        fixture.compactAfter(HOUR);
        assertThat(fixture.state().limit()).isEqualTo(4);
        publishLarge("b", "c");
        fixture.plan();
        fixture.compactAfter(HOUR);
        assertThat(fixture.offsets()).hasSize(7);
        publishLarge("d", "e");
        fixture.plan();
        fixture.compactAfter(HOUR);
        assertThat(fixture.offsets()).containsExactly(4L, 5L, 6L, 7L, 8L);
    }

    @Test
    void messagesWithinMinimumLagAreKeptAndReplaceNothing() throws IOException {
        fixture.create(TopicConfig.DEFAULTS.with(TopicSetting.COMPACTION_LAG_MIN, HOUR));
        fixture.publish(record("a", "1"), record("a", "2"));
        fixture.pass(DAY);
        publishLarge("a", "a", "a", "a", "a");
        fixture.plan();
        fixture.compactAfter(HOUR.minusMillis(1));
        assertThat(fixture.offsets()).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void tombstoneStaysForItsRetentionAfterItsKeyWasCleaned() throws IOException {
        createWithDeletedKey();
        fixture.compactAfter(DAY.multipliedBy(10));
        fixture.compactAfter(DAY.minusMillis(1));
        assertThat(fixture.offsets()).containsExactly(2L, 3L);
        fixture.compactAfter(Duration.ofMillis(1));
        assertThat(fixture.offsets()).containsExactly(3L);
    }

    @Test
    void lastRecordStaysUntilAnotherFollows() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        fixture.publish(record("a", "1"), tombstone("b"), tombstone("a"));
        fixture.compactAfter(DAY);
        fixture.compactAfter(DAY);
        assertThat(fixture.offsets()).containsExactly(2L);
        fixture.publish(record("c", "1"));
        fixture.clean();
        assertThat(fixture.offsets()).containsExactly(3L);
    }

    @Test
    void absentOrLaggingReplicaDelaysOnlyTheRemovalOfTombstones() throws IOException {
        createWithDeletedKey();
        fixture.others = Optional.empty();
        fixture.compactAfter(DAY);
        fixture.compactAfter(DAY.multipliedBy(10));
        fixture.others = Optional.of(List.of(Map.of(fixture.partition(), 4L), Map.of()));
        fixture.compactAfter(DAY);
        fixture.compactAfter(DAY);
        fixture.others = Optional.of(List.of(Map.of(fixture.partition(), 4L)));
        fixture.compactAfter(DAY);
        assertThat(fixture.offsets()).containsExactly(2L, 3L);
        fixture.compactAfter(DAY);
        assertThat(fixture.offsets()).containsExactly(3L);
    }

    @Test
    void horizonNeedsAReportFromEveryReplica() {
        List<ClusterDescription.Replica> replicas = Stream.of("n1", "n2", "n3")
                .map(id -> new ClusterDescription.Replica(id, ClusterDescription.Role.ABSENT, OptionalLong.empty()))
                .toList();
        List<ClusterDescription.Shard> shards =
                List.of(new ClusterDescription.Shard("s", 1, Optional.empty(), replicas));
        Map<PartitionId, Long> points = Map.of(new PartitionId(1, 2), 3L);
        NodeReport report = NodeReport.decode(new NodeReport(Map.of(), Map.of(), points).encoded());
        Gauges.Gathered all = new Gauges.Gathered(List.of(), shards, Map.of("n2", report, "n3", report));

        assertThat(Compaction.otherReplicas(all, "n1", 1)).contains(List.of(points, points));
        Map<String, NodeReport> withJoining = Map.of("n2", report, "n3", report, "joining", report);
        assertThat(Compaction.otherReplicas(new Gauges.Gathered(List.of(), shards, withJoining), "n1", 1))
                .contains(List.of(points, points, points));
        assertThat(Compaction.otherReplicas(all, "n1", 2))
                .as("a shard is unknown")
                .isEmpty();
        assertThat(Compaction.otherReplicas(new Gauges.Gathered(List.of(), shards, Map.of("n2", report)), "n1", 1))
                .isEmpty();
    }

    @Test
    void malformedBatchesFromBeforeTheSettingAreKept() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        fixture.publish(record("a", "1"));
        List<Long> ends = new ArrayList<>();
        for (CompressedDamage damage : CompressedDamage.values()) {
            AppendCommand append = new AppendCommand(fixture.partition(), damage.batch(Compression.ZSTD));
            fixture.shard().journal().submit(append).join();
            ends.add(fixture.log().end());
        }
        fixture.publish(record("a", "2"));
        fixture.compactAfter(DAY);

        List<Long> kept = new ArrayList<>();
        fixture.log().closedSegments().get(0).scan(0, batch -> batch.isEmpty() || kept.add(batch.nextOffset()));
        assertThat(kept).containsAll(ends).doesNotContain(1L);
        assertThat(fixture.log().cleanPoint()).isEqualTo(fixture.log().end());
    }

    @Test
    void replicaBehindTheHorizonKeepsTombstonesForItsOwnReaders() throws IOException {
        createWithDeletedKey();
        fixture.pass(DAY);
        fixture.plan();
        moveHorizonTo(4);
        fixture.clean();
        fixture.compactAfter(DAY.minusMillis(1));
        assertThat(fixture.offsets()).containsExactly(2L, 3L);
        fixture.compactAfter(Duration.ofMillis(1));
        assertThat(fixture.offsets()).containsExactly(3L);
    }

    @Test
    void expiredTombstoneTakesOlderValuesWithItEvenIfTheCleanPointIsWrong() throws IOException {
        createWithDeletedKey();
        fixture.pass(DAY);
        fixture.plan();
        fixture.log().beginCleaning().advanceCleanPoint(4);
        moveHorizonTo(4);
        fixture.clean();
        assertThat(fixture.offsets()).containsExactly(1L, 3L);
    }

    private void moveHorizonTo(long offset) {
        for (long now : List.of(0L, DAY.toMillis())) {
            fixture.shard()
                    .journal()
                    .submit(new AdvanceHorizonCommand(fixture.partition(), offset, now))
                    .join();
        }
    }

    @Test
    void keylessMessagesFromBeforeTheSettingAreKept() throws IOException {
        fixture.create(TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.DELETE));
        fixture.publish(record("1"), record("", "1"), record("2"), record("", "2"));
        fixture.alter(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT);
        fixture.compactAfter(DAY);
        assertThat(fixture.offsets()).containsExactly(0L, 2L, 3L);
    }

    @Test
    void switchingCompactionOffEndsTheRunningPass() throws IOException {
        createWithDeletedKey();
        fixture.pass(DAY);
        fixture.plan();
        fixture.clean(2);
        assertThat(fixture.memory.used()).isPositive();
        fixture.alter(TopicSetting.CLEANUP_POLICY, CleanupPolicy.DELETE);
        fixture.clean();
        assertThat(fixture.offsets()).hasSize(4);
        assertThat(fixture.memory.used()).isZero();
    }

    @Test
    void repairNeedsACleanReplicaUnlessTheRetentionHoldPreventsCleaning() throws IOException {
        createWithDeletedKey();
        fixture.compactAfter(DAY);
        fixture.compactAfter(DAY);
        Path segment = fixture.disk.files().stream()
                .filter(file -> file.toString().matches(".*/t-1/.*\\.log"))
                .min(Path::compareTo)
                .orElseThrow();
        fixture.restart(RetentionHoldState::withHold);
        fixture.disk.flipBit(segment, 8 * (RecordBatch.HEADER_BYTES + 2));
        fixture.log().damage().report(0, new IOException("a flipped bit"));

        assertThat(fixture.cleanPointThatARepairDemands()).isZero();
        fixture.node.broker().retentionHold().end().join();
        assertThat(fixture.cleanPointThatARepairDemands()).isEqualTo(4);
    }

    @Test
    void retentionHoldStopsWorkThatWasAlreadyReleased() throws IOException {
        createWithDeletedKey();
        fixture.pass(DAY);
        fixture.plan();
        fixture.restart(RetentionHoldState::withHold);
        fixture.publish(record("kept", "3"));
        fixture.compactAfter(DAY);
        assertThat(fixture.offsets()).hasSize(5);
        assertThat(fixture.state().limit()).isEqualTo(4);
        fixture.node.broker().retentionHold().end().join();
        fixture.compactAfter(HOUR);
        assertThat(fixture.offsets()).containsExactly(2L, 4L);
    }

    @Test
    void damagedSegmentKeepsLaterTombstonesAndIsReported() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        publishLarge("gone", "b", "c");
        fixture.publish(tombstone("gone"), record("d", "1"));
        fixture.pass(DAY);
        fixture.plan();
        Path first = fixture.disk.files().stream()
                .filter(file ->
                        file.toString().endsWith("00000.log") && file.toString().contains("/t-1/"))
                .findFirst()
                .orElseThrow();
        fixture.disk.flipBit(first, 8 * 40_000);
        for (int i = 0; i < 5; i++) {
            fixture.compactAfter(DAY);
        }
        assertThat(fixture.log().cleanPoint()).isZero();
        assertThat(fixture.state().horizon()).isZero();
        assertThat(fixture.node.broker().status().health().problems())
                .anyMatch(problem -> problem.startsWith("compaction cannot remove old messages: topic 't'"));
    }

    @Test
    void fullDiskLosesNothingAndPassIsRetried() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        publishLarge("a", "b", "a");
        fixture.pass(DAY);
        fixture.plan();
        fixture.disk.setCapacity(fixture.disk.usedBytes() + 100);
        fixture.clean();
        assertThat(fixture.offsets()).hasSize(3);
        fixture.disk.setCapacity(Long.MAX_VALUE);
        fixture.compactAfter(HOUR);
        assertThat(fixture.offsets()).containsExactly(1L, 2L);
    }

    @Test
    void rateLimitsTheBytesOfOneTick() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        publishLarge("a", "a", "a", "a", "a", "a");
        fixture.pass(DAY);
        fixture.plan();
        fixture.attach(40_000);
        fixture.clean();
        fixture.clean();
        CompactionStatus status = fixture.node.broker().compaction().status();
        assertThat(status.readBytes()).as("one step").isBetween(60_000L, 64_000L);
        assertThat(status.pendingBytes()).isGreaterThan(180_000);
    }

    @Test
    void smallSegmentsAreMergedUnlessRetentionWouldSuffer() throws IOException {
        fixture.create(TopicConfig.DEFAULTS);
        for (String key : List.of("a", "b", "c")) {
            fixture.publish(record(key, "1"));
            fixture.compactAfter(DAY);
        }
        assertThat(fixture.log().closedSegments()).hasSize(1);
        fixture.alter(TopicSetting.RETENTION, DAY.multipliedBy(7));
        fixture.alter(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT_DELETE);
        fixture.publish(record("d", "1"));
        fixture.compactAfter(DAY);
        assertThat(fixture.log().closedSegments()).hasSize(2);
    }

    @Test
    void laterMessageDoesNotProlongTheRetentionOfAClosedSegment() throws IOException {
        assertFirstOfTwoMessagesExpiresInTime(Duration.ofSeconds(1));
    }

    @Test
    void activeSegmentIsClosedInTimeForRetention() throws IOException {
        assertFirstOfTwoMessagesExpiresInTime(DAY);
    }

    private void assertFirstOfTwoMessagesExpiresInTime(Duration lagMax) throws IOException {
        Duration retention = Duration.ofSeconds(25);
        fixture.create(TopicConfig.DEFAULTS
                .with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT_DELETE)
                .with(TopicSetting.RETENTION, retention)
                .with(TopicSetting.COMPACTION_LAG_MAX, lagMax));
        fixture.publish(record("a", "1"));
        fixture.compactAfter(Duration.ofSeconds(20));
        fixture.publish(record("b", "1"));
        fixture.compactAfter(Duration.ofSeconds(5));
        Instant now = fixture.node.broker().clock().latest().instant();

        assertThat(Retention.newStart(fixture.log(), retention, TopicConfig.UNLIMITED, now))
                .isZero();
        assertThat(Retention.newStart(fixture.log(), retention, TopicConfig.UNLIMITED, now.plusMillis(1)))
                .isOne();
    }

    @Test
    void rewrittenSegmentsStayEncrypted() throws IOException {
        fixture.node.set("mq.encryption.master-key", "5a".repeat(32));
        createWithDeletedKey();
        fixture.compactAfter(DAY);
        assertThat(fixture.offsets()).containsExactly(2L, 3L);
        assertThat(fixture.disk.files())
                .noneMatch(
                        file -> new String(fixture.disk.content(file), StandardCharsets.ISO_8859_1).contains("kept"));
    }

    @Test
    void moreKeysThanTheMapHoldsTakeSeveralPasses() throws IOException {
        fixture.memory = new MemoryAccount(Share.COMPACTION, 16 << 10);
        fixture.create(TopicConfig.DEFAULTS);
        for (int round = 0; round < 2; round++) {
            fixture.publish(
                    Compression.ZSTD,
                    IntStream.range(0, 1000).mapToObj(i -> record("k" + i, "v")).toList());
        }
        fixture.compactAfter(DAY);
        assertThat(fixture.node.broker().compaction().status().passes()).isGreaterThan(3);
        assertThat(fixture.offsets())
                .isEqualTo(LongStream.range(1000, 2000).boxed().toList());
    }

    @Test
    void backgroundTasksCompactLargeBatchesAndRemoveTombstones() {
        fixture.node
                .set("mq.journal.file-bytes", "8MiB")
                .set("mq.limits.message-bytes-max", "4MiB")
                .set("mq.retention.interval", "100ms")
                .set("mq.checkpoint.interval", "100ms")
                .set("mq.storage.compaction-bytes-per-second", "1GiB");
        createWithDeletedKey();
        String huge = "x".repeat(ReadPool.LARGE_BYTES);
        fixture.publish(Compression.ZSTD, List.of(record("intact", huge)));
        fixture.publish(Compression.ZSTD, List.of(record("kept", "3"), record("kept", huge)));
        fixture.alter(TopicSetting.TOMBSTONE_RETENTION, Duration.ZERO);
        fixture.pass(DAY);
        await().atMost(Duration.ofMinutes(1)).until(fixture::offsets, List.of(4L, 6L)::equals);
        fixture.assertMatchesModel();
        MemoryAccount largeReads = fixture.node.broker().memory().account(Share.LARGE_READS);
        await().until(() -> largeReads.used() == 0);
    }
}
