package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.queue.ScheduleCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.message.PartitionId;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests startup when the checkpoint or the journal is missing or outdated. Startup must never delete messages unless
 * their deletion was recorded.
 */
class ShardConsistencyTest {

    private static final Path JOURNAL = ShardDataFixture.ROOT.resolve("journal");
    private static final Path SHARD = ShardDataFixture.ROOT.resolve("shards/0");
    private static final PartitionId PARTITION = new PartitionId(1, 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();

    private StateImage oldCheckpoint;
    private SimulatedDisk oldDisk;

    @BeforeEach
    void storeAndCopy() throws IOException {
        run(true, create("t"), ShardDataFixture.append(PARTITION, "old"));
        oldCheckpoint = store.load();
        oldDisk = disk.afterPowerCut(Survival.EVERYTHING, new Random(1));
    }

    private static Command<?> create(String name) {
        return new CreateTopicCommand(
                name, 1, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW);
    }

    private void run(boolean endsWithCheckpoint, Command<?>... commands) throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.open(disk, store)) {
            for (Command<?> command : commands) {
                fixture.data().journal().submit(command).join();
            }
            if (endsWithCheckpoint) {
                fixture.data().checkpoint();
            }
        }
    }

    private void putBackOldJournal() throws IOException {
        disk.deleteTree(JOURNAL);
        disk.createDirectories(JOURNAL);
        for (Path file : oldDisk.list(JOURNAL)) {
            disk.replace(file, oldDisk.content(file));
        }
    }

    /**
     * Deletes the watermark files, which startup uses to detect an outdated checkpoint or journal. This simulates a
     * directory written by version 0.3.0, which had no such files.
     */
    private void deleteWatermarks() throws IOException {
        for (Path file : disk.list(SHARD)) {
            if (!file.endsWith("topics")) {
                disk.delete(file);
            }
        }
    }

    private Map<Path, ByteBuffer> segments() {
        return disk.files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .collect(Collectors.toMap(file -> file, file -> ByteBuffer.wrap(disk.content(file))));
    }

    private void assertRefused(ThrowingCallable start, String finding) {
        Map<Path, ByteBuffer> before = segments();

        StartupException refusal = catchThrowableOfType(StartupException.class, start);

        assertThat(refusal).hasMessageContaining(finding);
        assertThat(refusal.failure()).isEqualTo(StartupFailure.CORRUPT_DATA);
        assertThat(segments()).isEqualTo(before);
    }

    private ShardDataFixture openAlone(StateImage checkpoint) {
        return ShardDataFixture.open(disk, new InMemoryCheckpointStore(checkpoint));
    }

    private ShardDataFixture openInCluster(StateImage checkpoint) {
        SimulatedRaftLog log = new SimulatedRaftLog();
        return ShardDataFixture.open(
                disk,
                new InMemoryCheckpointStore(checkpoint),
                new RaftJournalSource(
                        new RaftJournalConfig(32 << 10, 8 << 10, 1 << 20, 4),
                        JournalListener.NONE,
                        applied -> replica -> log.join(replica, applied),
                        Thread::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void segmentsWithoutCheckpointAndJournalAreKept(boolean hasWatermarks) throws IOException {
        disk.deleteTree(JOURNAL);
        if (!hasWatermarks) {
            deleteWatermarks();
        }

        assertRefused(() -> openAlone(StateImage.EMPTY), "nothing was deleted");
    }

    @Test
    void outdatedCheckpointAndJournalFailStartupWithoutTruncatingLogs() throws IOException {
        run(true, ShardDataFixture.append(PARTITION, "new"));
        putBackOldJournal();

        assertRefused(() -> openAlone(oldCheckpoint), "checkpoint is older than the stored messages");
    }

    @Test
    void outdatedJournalFailsStartupEvenIfCheckpointIsCurrent() throws IOException {
        run(false, ShardDataFixture.append(PARTITION, "new"));
        putBackOldJournal();

        assertRefused(() -> openAlone(oldCheckpoint), "journal is older than the stored messages");
    }

    @Test
    void outdatedCheckpointIsAcceptedIfJournalHasAllLaterCommands() throws IOException {
        run(true, ShardDataFixture.append(PARTITION, "new"));

        try (ShardDataFixture fixture = openAlone(oldCheckpoint)) {
            assertThat(ShardDataFixture.payloads(fixture.log(PARTITION))).containsExactly("old", "new");
        }
    }

    @Test
    void unknownTopicIsKeptWithoutWatermarks() throws IOException {
        run(true, create("u"), ShardDataFixture.append(new PartitionId(2, 0), "new"));
        putBackOldJournal();
        deleteWatermarks();

        assertRefused(() -> openAlone(oldCheckpoint), "u-2/0 holds messages");
    }

    @Test
    void unknownSideLogIsKeptWithoutWatermarks() throws IOException {
        run(true, new ScheduleCommand(PARTITION.side(SideLogKind.MINUTE), 1, ShardDataFixture.batch("later")));
        putBackOldJournal();
        deleteWatermarks();

        assertRefused(() -> openAlone(oldCheckpoint), "t-1/0.1 holds messages");
    }

    @Test
    void unrelatedDirectoryAmongTopicsIsNotDeleted() throws IOException {
        Path copy = SHARD.resolve("topics/t-1.copy/0.log");
        disk.createDirectories(copy.getParent());
        disk.replace(copy, new byte[1]);

        run(true);

        assertThat(disk.exists(copy)).isTrue();
    }

    @Test
    void replicaWithAnOldOrEmptyCheckpointKeepsItsSegments() throws IOException {
        run(true, ShardDataFixture.append(PARTITION, "new"));

        assertRefused(() -> openInCluster(oldCheckpoint), "checkpoint is older than the stored messages");
        assertRefused(() -> openInCluster(StateImage.EMPTY), "checkpoint is older than the stored messages");
    }

    @Test
    void replicaKeepsSegmentsOfTopicNotYetReplayedFromRaftLog() throws IOException {
        run(false, create("u"), ShardDataFixture.append(new PartitionId(2, 0), "new"));
        Map<Path, ByteBuffer> before = segments();

        openInCluster(store.load()).close();

        assertThat(segments()).hasSize(2).isEqualTo(before);
    }

    @Test
    void nonCatalogShardRecordsTopicDeletions() throws IOException {
        try (ShardDataFixture fixture = ShardDataFixture.ofShard(1)) {
            Topic topic = new Topic(7, "t", 2, TopicConfig.DEFAULTS, 4096, ShardDataFixture.NOW, 2);
            fixture.data().journal().submit(new PutTopicCommand(topic)).join();
            fixture.data().journal().submit(new DeleteTopicCommand(7)).join();

            assertThat(fixture.data().state().hasDeleted(7)).isTrue();
            assertThat(fixture.data().state().hasDeleted(8)).isFalse();
        }
    }
}
