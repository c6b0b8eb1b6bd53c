package io.mq.core.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.backup.SnapshotJob;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.backup.SnapshotJobs;
import io.mq.core.delivery.StartPosition;
import io.mq.core.file.NumberedFile;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.MemoryObjectStore;
import io.mq.core.queue.maintenance.PurgeOptions;
import io.mq.core.state.log.Logs;
import io.mq.core.storage.Cleanings;
import io.mq.core.storage.LogState;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damages the files of a broker. Each partition has the segments 0-2, 3-5, 6-8 and 9-10. */
@Tag("slow")
class SegmentRepairTest {

    private static final String TOPIC = "t";
    private static final int PARTITIONS = 6;
    private static final int MESSAGES = 11;
    private static final int BATCH_BITS = 8 * 20_100;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final MemoryObjectStore store = new MemoryObjectStore();
    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), disk)
            .withObjectStore(store)
            .set("mq.checkpoint.interval", "200ms")
            .set("mq.topic.retention", "7d")
            .set("mq.retention.interval", "100ms")
            .set("mq.storage.scrub-interval", "1s");

    @BeforeEach
    void publish() {
        fixture.start();
        fixture.create(TOPIC, PARTITIONS);
        for (int i = 0; i < PARTITIONS * MESSAGES; i++) {
            fixture.publish(TOPIC, i % PARTITIONS, "x".repeat(20_000));
        }
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private Path segment(int partition, long base) {
        return Path.of("/mq/shards/0/topics/t-1/" + partition, NumberedFile.name(base, ".log"));
    }

    private void truncate(Path file, int bytes) {
        disk.setContent(file, Arrays.copyOf(disk.content(file), bytes));
    }

    private void snapshot() {
        SnapshotJob job = fixture.broker().snapshots().create(false);
        assertThat(SnapshotJobs.finished(fixture.broker().snapshots(), job).error())
                .isEmpty();
    }

    private BrokerStatus status() {
        return fixture.broker().status();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }

    private void awaitProblem(String text) {
        eventually(() -> assertThat(status().health().problems()).anyMatch(problem -> problem.contains(text)));
    }

    private void assertRepaired(int segments) throws IOException {
        eventually(() -> {
            assertThat(status().health().problems()).isEmpty();
            assertThat(status().repairedSegments()).isEqualTo(segments);
        });
        fixture.restart();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(fixture.fetch(TOPIC, partition, 0)).hasSize(MESSAGES);
        }
    }

    @Test
    void everyKindOfDamageIsRepairedFromASnapshot() throws IOException {
        snapshot();
        fixture.close();
        disk.delete(segment(0, 3));
        disk.delete(segment(0, 6));
        truncate(segment(1, 0), disk.content(segment(1, 0)).length / 3);
        truncate(segment(1, 3), 0);
        fixture.start();
        disk.flipBit(segment(2, 0), 8 * 20);
        disk.flipBit(segment(2, 9), BATCH_BITS + 9000);
        truncate(segment(3, 3), 30_000);
        truncate(segment(3, 9), 100);
        disk.delete(segment(4, 0));
        disk.delete(segment(4, 9));
        disk.deleteTree(segment(5, 0).getParent());
        assertRepaired(14);
    }

    @Test
    void oldestSegmentsThatAreMissingAtStartupAreRepaired() throws IOException {
        snapshot();
        fixture.close();
        disk.delete(segment(0, 0));
        disk.delete(segment(0, 3));
        fixture.start();
        assertRepaired(2);
    }

    @Test
    void trimmedSegmentThatIsMissingAtStartupIsRepaired() throws IOException {
        snapshot();
        fixture.broker()
                .queues()
                .purges()
                .trim(
                        TOPIC,
                        OptionalInt.of(0),
                        new StartPosition.AtOffset(4),
                        new PurgeOptions(false, Optional.empty()))
                .join();
        fixture.restart();
        fixture.close();
        disk.delete(segment(0, 3));
        fixture.start();

        eventually(() -> assertThat(status().repairedSegments()).isOne());
        assertThat(fixture.fetch(TOPIC, 0, 4)).hasSize(MESSAGES - 4);
    }

    /** Stops the node, and merges segments of a partition. Returns the new file. */
    private Path clean(int partition, long from, long to) throws IOException {
        fixture.close();
        Path directory = segment(partition, 0).getParent();
        LogState state = fixture.store().load().rows(Logs.LOGS).get(new PartitionId(1, partition));
        Cleanings.clean(Cleanings.open(disk, directory, state), from, to, offset -> offset == to - 1);
        return SegmentVersion.current(disk.list(directory)).stream()
                .filter(version -> version.baseOffset() == from)
                .findFirst()
                .orElseThrow()
                .logIn(directory);
    }

    @Test
    void cleanedSegmentIsRepairedOnlyFromASnapshotOfTheSameVersion() throws IOException {
        Path saved = clean(0, 3, 9);
        byte[] content = disk.content(saved);
        fixture.start();
        snapshot();
        Path unsaved = clean(1, 0, 6);
        fixture.start();
        clean(2, 6, 9);
        disk.delete(saved);
        truncate(unsaved, 0);
        // Without its index, nothing shows which version this segment had.
        disk.list(segment(2, 3).getParent()).stream()
                .filter(file -> NumberedFile.numberOf(file) == 3)
                .forEach(disk::lose);
        fixture.start();

        awaitProblem("partition 1, offsets 0 to 5: no sound copy");
        awaitProblem("partition 2, offsets 3 to 5: no sound copy");
        eventually(() -> assertThat(status().repairedSegments()).isOne());
        assertThat(disk.content(saved)).isEqualTo(content);
    }

    @Test
    void snapshotIsUsedBeyondAMissingPart() throws IOException {
        snapshot();
        fixture.publish(TOPIC, 0, "in the second part");
        snapshot();
        fixture.restart();
        store.objects.keySet().removeIf(key -> key.matches(".*/backup/1/0/0*9-0*11-.*"));
        truncate(segment(0, 9), 0);

        awaitProblem("offsets 9 to 10: no sound copy");
        assertThat(fixture.fetch(TOPIC, 0, 11)).containsExactly("in the second part");
    }

    @Test
    void tieredObjectServesReadsAndRepairsTheLocalCopy() throws IOException {
        fixture.broker()
                .topics()
                .alter(TOPIC, 0, TopicConfig.DEFAULTS.withLocalRetention(Duration.ofDays(1)))
                .join();
        eventually(() -> assertThat(fixture.broker().tierStatus().bytes()).isGreaterThan(PARTITIONS * 9 * 20_000));
        fixture.restart();
        disk.flipBit(segment(0, 3), 9000);
        assertThat(fixture.fetch(TOPIC, 0, 3)).isNotEmpty();
        assertRepaired(1);
    }

    @Test
    void plaintextCopyRepairsAnEncryptedSegmentOnceTheStoreIsBack() throws IOException {
        snapshot();
        fixture.set(
                        "mq.encryption.master-key",
                        Base64.getEncoder()
                                .encodeToString("0123456789abcdefghijklmnopqrstuv".getBytes(StandardCharsets.UTF_8)))
                .restart();
        eventually(() -> assertThat(status().encryption().plainBytes()).hasValue(0));
        store.setReachable(false);
        disk.flipBit(segment(0, 3), BATCH_BITS + 9000);
        awaitProblem("offsets 4 to 4: no sound copy was found (the snapshots: ");
        assertThat(status().health().problems()).noneMatch(problem -> problem.contains("trim the partition"));
        store.setReachable(true);
        assertRepaired(1);
        assertThat(new String(disk.content(segment(0, 3)), StandardCharsets.ISO_8859_1))
                .doesNotContain("xxxxxxxx");
    }

    @Test
    void messageAppendedAfterATruncationCanBeRead() throws IOException {
        fixture.create("small", 1);
        fixture.publish("small", "destroyed");
        fixture.restart();
        truncate(Path.of("/mq/shards/0/topics/small-2/0", NumberedFile.name(0, ".log")), 0);
        fixture.publish("small", "sound");
        fixture.restart();

        awaitProblem("offsets 0 to 0: no sound copy");
        assertThat(fixture.fetch("small", 0, 1)).containsExactly("sound");
    }

    @Test
    void damageWithoutACopyIsNamedUntilRetentionDeletesIt() throws IOException {
        snapshot();
        fixture.publish(TOPIC, 0, "after the snapshot");
        fixture.restart();
        truncate(segment(0, 9), 0);
        awaitProblem("topic 't', partition 0, offsets 11 to 11: no sound copy");

        fixture.restart();
        assertThat(fixture.fetch(TOPIC, 0, 9)).hasSize(2);
        awaitProblem("offsets 11 to 11");
        fixture.passTime(Duration.ofDays(8));
        eventually(() -> assertThat(status().corruptionCount()).isZero());
    }
}
