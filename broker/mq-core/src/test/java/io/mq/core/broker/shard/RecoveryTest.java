package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.DamagedSegment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Recovery rejects a data directory whose checkpoint, journal and segments do not belong together. An intact directory
 * can be recovered repeatedly.
 */
class RecoveryTest {

    private static final int MESSAGES = 200;
    private static final PartitionId PARTITION = new PartitionId(1, 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();

    /** The checkpoint from halfway through the setup. */
    private StateImage earlierCheckpoint;

    private SimulatedDisk earlierDisk;

    @BeforeEach
    void writeDataDirectory() throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
            fixture.data()
                    .journal()
                    .submit(new CreateTopicCommand(
                            "t", 1, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW))
                    .join();
            publish(fixture, 0, MESSAGES / 2);
            fixture.data().checkpoint();
            earlierCheckpoint = store.load();
            earlierDisk = found(Survival.EVERYTHING);
            publish(fixture, MESSAGES / 2, MESSAGES);
            fixture.data().checkpoint();
        }
    }

    private static void publish(ShardDataFixture fixture, int from, int to) {
        for (int i = from; i < to; i++) {
            fixture.data()
                    .journal()
                    .submit(ShardDataFixture.append(PARTITION, "m" + i))
                    .join();
        }
    }

    private SimulatedDisk found(Survival survival) {
        return disk.afterPowerCut(survival, new Random(1));
    }

    private static List<String> messages(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
    }

    private static StartupException refusal(SimulatedDisk on, StateImage checkpoint) {
        return catchThrowableOfType(
                StartupException.class, () -> ShardDataFixture.open(on, new InMemoryCheckpointStore(checkpoint)));
    }

    private List<Path> segments() {
        return disk.files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    @Test
    void recoveryIsIdempotent() throws IOException {
        for (int start = 0; start < 5; start++) {
            try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
                assertThat(ShardDataFixture.payloads(fixture.log(PARTITION))).isEqualTo(messages(MESSAGES));
            }
        }
    }

    @Test
    void missingOldestSegmentAwaitsItsRepair() throws IOException {
        assertThat(segments()).hasSizeGreaterThan(3);
        Path oldest = segments().get(0);
        disk.delete(oldest);
        try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
            assertThat(fixture.log(PARTITION).damage().findSegment(0).map(DamagedSegment::file))
                    .contains(oldest);
        }
    }

    @Test
    void missingNewestSegmentIsRejected() throws IOException {
        Path newest = segments().getLast();
        disk.delete(newest);
        StartupException refusal = refusal(disk, store.load());
        assertThat(refusal.failure()).isEqualTo(StartupFailure.CORRUPT_DATA);
        assertThat(refusal).hasMessageContaining(newest + "@0");
    }

    @Test
    void rejectsCheckpointOlderThanJournal() {
        StartupException refusal = refusal(disk, earlierCheckpoint);
        assertThat(refusal.failure()).isEqualTo(StartupFailure.CORRUPT_DATA);
    }

    @Test
    void rejectsEmptyCheckpointWithExistingJournal() {
        StartupException refusal = refusal(disk, StateImage.EMPTY);
        assertThat(refusal.failure()).isEqualTo(StartupFailure.CORRUPT_DATA);
        assertThat(refusal).hasMessageContaining("journal");
    }

    @Test
    void rejectsCheckpointNewerThanDataFiles() {
        StartupException refusal = refusal(earlierDisk, store.load());
        assertThat(refusal.failure()).isEqualTo(StartupFailure.CORRUPT_DATA);
    }

    @Test
    void recoversFromConsistentCopyOfFilesAndCheckpoint() throws IOException {
        try (ShardDataFixture fixture =
                ShardDataFixture.open(earlierDisk, new InMemoryCheckpointStore(earlierCheckpoint))) {
            assertThat(ShardDataFixture.payloads(fixture.log(PARTITION))).isEqualTo(messages(MESSAGES / 2));
        }
    }

    @Test
    void recoveryOnFullDiskFailsWithoutDataLoss() throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
            publish(fixture, MESSAGES, MESSAGES + 50);
        }
        SimulatedDisk after = found(Survival.NOTHING);
        after.setCapacity(0);
        StartupException refusal = refusal(after, store.load());
        assertThat(refusal.failure()).isEqualTo(StartupFailure.DISK_FULL);
        assertThat(refusal).hasMessageContaining("free some space and start again");
        after.setCapacity(Long.MAX_VALUE);
        try (ShardDataFixture fixture = ShardDataFixture.open(after, new InMemoryCheckpointStore(store.load()))) {
            assertThat(ShardDataFixture.payloads(fixture.log(PARTITION))).isEqualTo(messages(MESSAGES + 50));
        }
    }

    @Test
    void recoveryReportsReplayedCommandsAndBytes() throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
            assertThat(fixture.data().recovery().commands()).isZero();
            publish(fixture, MESSAGES, MESSAGES + 7);
        }
        try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
            assertThat(fixture.data().recovery().commands()).isEqualTo(7);
            assertThat(fixture.data().recovery().bytes()).isPositive();
        }
    }
}
