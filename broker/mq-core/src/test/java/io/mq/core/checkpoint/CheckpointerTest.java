package io.mq.core.checkpoint;

import static io.mq.core.broker.shard.ShardDataFixture.NOW;
import static io.mq.core.broker.shard.ShardDataFixture.SEGMENT_BYTES;
import static io.mq.core.broker.shard.ShardDataFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Operation;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.journal.Journal;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.log.Logs;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.PlainSegmentRewrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No data is lost if a checkpoint fails or is interrupted at any step. */
class CheckpointerTest {

    private final SimulatedDisk disk = new SimulatedDisk();
    private final WatchedStore store = new WatchedStore();
    private ShardDataFixture fixture;
    private Topic topic;

    /** A store that runs a test hook before each save. */
    private static final class WatchedStore implements CheckpointStore {

        private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        private final List<StateDelta> saved = new ArrayList<>();
        private Runnable beforeSave = () -> {};

        @Override
        public StateImage load() {
            return store.load();
        }

        @Override
        public void save(StateDelta delta) throws IOException {
            beforeSave.run();
            store.save(delta);
            saved.add(delta);
        }

        @Override
        public void replace(StateImage image) throws IOException {
            store.replace(image);
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void openEngine() {
        fixture = ShardDataFixture.open(disk, store);
        topic = create("t");
        store.saved.clear();
    }

    private Topic create(String name) {
        return fixture.data()
                .journal()
                .submit(new CreateTopicCommand(name, 2, TopicConfig.DEFAULTS, SEGMENT_BYTES, NOW))
                .join()
                .topic();
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            fixture.data().journal().submit(append(topic.partition(0), "m" + i)).join();
        }
    }

    private void commit(long offset) {
        fixture.data()
                .journal()
                .submit(new CommitOffsetCommand("g", topic.partition(0), offset, "", NOW))
                .join();
    }

    private Checkpointer checkpointer() {
        return fixture.data().checkpointer();
    }

    private static List<String> messages(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
    }

    private List<String> found(StateImage checkpoint, PartitionId partition) {
        SimulatedDisk after = disk.afterPowerCut(Survival.NOTHING, new Random(1));
        try (ShardDataFixture recovered = ShardDataFixture.open(after, new InMemoryCheckpointStore(checkpoint))) {
            return ShardDataFixture.payloads(recovered.log(partition));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void checkpointSavesOnlyChangedRows() throws IOException {
        publish(3);
        commit(2);
        assertThat(fixture.data().checkpoint()).isTrue();
        StateDelta first = store.saved.get(0);
        assertThat(first.of(Catalog.TOPICS).put()).containsOnlyKeys(topic.id());
        assertThat(first.of(Logs.LOGS).put()).containsOnlyKeys(topic.partition(0));
        assertThat(first.of(GroupOffsets.OFFSETS).put()).hasSize(1);
        assertThat(first.applied().index()).isEqualTo(5);
        commit(3);
        fixture.data().checkpoint();
        StateDelta second = store.saved.get(1);
        assertThat(second.tables()).containsOnlyKeys(GroupOffsets.OFFSETS);
        assertThat(second.of(GroupOffsets.OFFSETS).put()).hasSize(1);
        assertThat(second.applied().index()).isEqualTo(6);
    }

    @Test
    void undeletableFileAffectsNoOtherTopicAndIsRetried() throws IOException {
        Topic other = create("other");
        for (Topic each : List.of(topic, other)) {
            fixture.data().journal().submit(append(each.partition(0), "m")).join();
            fixture.data().journal().submit(new DeleteTopicCommand(each.id())).join();
        }
        denyDeletions();

        fixture.data().checkpoint();
        assertThat(segmentFiles()).hasSize(1);
        assertThatIOException()
                .isThrownBy(checkpointer()::requireObsoleteFilesDeleted)
                .withMessageContaining("denied");

        disk.setHook((operation, path) -> {});
        fixture.data().checkpoint();
        assertThat(segmentFiles()).isEmpty();
        checkpointer().requireObsoleteFilesDeleted();
    }

    @Test
    void leftoverSegmentsAreDeletedByTheNextStartOrCheckpoint() throws IOException {
        publish(3);
        fixture.data()
                .journal()
                .submit(new AdvanceLogStartCommand(topic.partition(0), 3))
                .join();
        denyDeletions();
        fixture.data().checkpoint();

        SimulatedDisk after = disk.afterPowerCut(Survival.EVERYTHING, new Random(1));
        ShardDataFixture.open(after, new InMemoryCheckpointStore(store.load())).close();

        assertThat(after.files()).doesNotContainAnyElementsOf(segmentFiles());

        disk.setHook((operation, path) -> {});
        fixture.data().checkpoint();
        assertThat(segmentFiles()).isEmpty();
    }

    private void denyDeletions() {
        disk.setHook((operation, path) -> {
            if (operation == SimulatedDisk.Operation.DELETE && path.toString().contains("/t-1/")) {
                throw new IOException("denied");
            }
        });
    }

    private List<Path> segmentFiles() {
        return disk.files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    @Test
    void saveIsSkippedWhenStateIsUnchanged() throws IOException {
        fixture.data().checkpoint();
        store.saved.clear();
        assertThat(fixture.data().checkpoint()).isTrue();
        assertThat(store.saved).isEmpty();
    }

    @Test
    void checkpointWaitsForAllParallelFsyncs() throws Exception {
        publish(3);
        fixture.data().journal().submit(append(topic.partition(1), "m0")).join();
        BlockingQueue<Runnable> fsyncs = new LinkedBlockingQueue<>();
        FutureTask<Boolean> checkpoint =
                new FutureTask<>(() -> checkpointer().checkpoint(fixture.data().journal(), fsyncs::add));
        Thread thread = new Thread(checkpoint);
        thread.start();
        Runnable first = fsyncs.take();
        fsyncs.take().run();
        await().until(() -> checkpoint.isDone() || thread.getState() == Thread.State.WAITING);
        assertThat(store.saved).isEmpty();
        first.run();
        assertThat(checkpoint.get()).isTrue();
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(3));
        assertThat(found(store.load(), topic.partition(1))).isEqualTo(messages(1));
    }

    @Test
    void checkpointFsyncsByItselfIfTheExecutorRefuses() throws IOException {
        publish(3);
        Executor rejecting = task -> {
            throw new RejectedExecutionException();
        };
        assertThat(checkpointer().checkpoint(fixture.data().journal(), rejecting))
                .isTrue();
        assertThat(store.saved).hasSize(1);
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(3));
    }

    /** All data that a checkpoint covers must be durable by the time the checkpoint is saved. */
    @Test
    void segmentsAreFsyncedBeforeTheCheckpointIsSaved() throws IOException {
        publish(100);
        boolean[] wasAsked = new boolean[1];
        store.beforeSave = () -> {
            wasAsked[0] = true;
            SimulatedDisk after = disk.afterPowerCut(Survival.NOTHING, new Random(1));
            fixture.log(topic.partition(0));
            long durable = after.files().stream()
                    .filter(file -> file.toString().endsWith(".log"))
                    .mapToLong(file -> after.content(file).length)
                    .sum();
            assertThat(durable).isEqualTo(fixture.log(topic.partition(0)).sizeInBytes());
        };
        fixture.data().checkpoint();
        assertThat(wasAsked[0]).isTrue();
    }

    @Test
    void journalFilesAreKeptUntilTheCheckpointIsSaved() throws IOException {
        publish(400);
        List<?> journalBefore = disk.list(ShardDataFixture.ROOT.resolve("journal"));
        store.beforeSave = () ->
                assertThat(disk.list(ShardDataFixture.ROOT.resolve("journal"))).isEqualTo(journalBefore);
        fixture.data().checkpoint();
        assertThat(disk.list(ShardDataFixture.ROOT.resolve("journal"))).isNotEqualTo(journalBefore);
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(400));
    }

    /** The machine may crash between any two steps, and any part of the data that was not fsynced may survive. */
    @Test
    void crashAtAnyStepOfACheckpointLosesNothing() throws IOException {
        publish(300);
        commit(100);
        List<String> steps = new ArrayList<>();
        Random random = new Random(3);
        Runnable crash = () -> {
            for (Survival survival : Survival.values()) {
                SimulatedDisk after = disk.afterPowerCut(survival, random);
                try (ShardDataFixture recovered =
                        ShardDataFixture.open(after, new InMemoryCheckpointStore(store.load()))) {
                    assertThat(ShardDataFixture.payloads(recovered.log(topic.partition(0))))
                            .as("messages after a crash before %s", steps.getLast())
                            .isEqualTo(messages(300));
                    assertThat(recovered.data().state().offsets().find("g", topic.partition(0)))
                            .isPresent();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        store.beforeSave = () -> {
            steps.add("the save");
            crash.run();
        };
        disk.setHook((operation, path) -> {
            steps.add(operation + " of " + path.getFileName());
            crash.run();
        });
        fixture.data().checkpoint();
        disk.setHook((operation, path) -> {});
        steps.add("the next command");
        crash.run();
        assertThat(steps).contains("the save").hasSizeGreaterThan(10);
    }

    @Test
    void changesOfAFailedSaveAreIncludedInTheNextSave() throws IOException {
        publish(100);
        store.beforeSave = () -> {
            throw new UncheckedIOException(new IOException("database is broken"));
        };
        assertThat(catchThrowable(() -> fixture.data().checkpoint())).hasRootCauseMessage("database is broken");
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(100));
        commit(7);
        store.beforeSave = () -> {};
        fixture.data().checkpoint();
        StateDelta both = store.saved.get(0);
        assertThat(both.of(Catalog.TOPICS).put()).containsOnlyKeys(topic.id());
        assertThat(both.of(Logs.LOGS).put()).containsOnlyKeys(topic.partition(0));
        assertThat(both.of(GroupOffsets.OFFSETS).put()).hasSize(1);
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(100));
    }

    @Test
    void storeFailureIsReportedUntilASaveSucceeds() throws IOException {
        InMemoryCheckpointStore failing = new InMemoryCheckpointStore();
        SimulatedDisk other = new SimulatedDisk();
        try (ShardDataFixture second = ShardDataFixture.open(other, failing)) {
            second.data()
                    .journal()
                    .submit(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, SEGMENT_BYTES, NOW))
                    .join();
            long uncovered =
                    second.data().checkpointer().uncoveredBytes(second.data().journal());
            assertThat(uncovered).isPositive();
            failing.failWith(new IOException("database is broken"));
            assertThatIOException().isThrownBy(() -> second.data().checkpoint());
            assertThat(second.data().checkpointer().isCheckpointRequested()).isTrue();
            assertThat(second.data().journal().isHealthy()).isTrue();
            assertThat(second.data().checkpointer().uncoveredBytes(second.data().journal()))
                    .as("bytes that a restart would replay after a failed checkpoint")
                    .isEqualTo(uncovered);
            failing.failWith(null);
            second.data().checkpoint();
            assertThat(second.data().checkpointer().isCheckpointRequested()).isFalse();
            assertThat(second.data().checkpointer().uncoveredBytes(second.data().journal()))
                    .isZero();
        }
    }

    private void failSegmentForces() {
        disk.setHook((operation, path) -> {
            if (operation == Operation.FORCE && path.toString().endsWith(".log")) {
                throw new IOException("Input/output error");
            }
        });
    }

    @Test
    void failedSegmentFsyncStopsTheJournalAndSavesNothing() {
        publish(10);
        failSegmentForces();
        assertThatIOException().isThrownBy(() -> fixture.data().checkpoint()).withMessage("Input/output error");
        assertThat(fixture.data().journal().isHealthy()).isFalse();
        assertThat(store.saved).isEmpty();
    }

    /**
     * After a failed fsync, the segments may have lost data. A checkpoint would then discard the journal files that are
     * needed to restore that data.
     */
    @Test
    void noCheckpointIsTakenAfterAFailedFsync() {
        publish(10);
        failSegmentForces();
        assertThatIOException().isThrownBy(() -> fixture.data().checkpoint());
        disk.setHook((operation, path) -> {});
        assertThatIOException().isThrownBy(() -> fixture.data().checkpoint());
        assertThat(store.saved).isEmpty();
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(10));
    }

    @Test
    void noCheckpointIsTakenWhileAFullDiskBlocksSegmentWrites() throws IOException {
        disk.setCapacity(0);
        publish(1);
        assertThat(fixture.data().checkpoint()).isFalse();
        assertThat(store.saved).isEmpty();
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(1));
        disk.setCapacity(Long.MAX_VALUE);
        commit(1);
        assertThat(fixture.data().checkpoint()).isTrue();
        assertThat(found(store.load(), topic.partition(0))).isEqualTo(messages(1));
    }

    private List<?> segments() {
        return disk.files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    @Test
    void filesOfDeletedTopicAreRemovedAfterTheNextCheckpoint() throws IOException {
        publish(10);
        fixture.data().checkpoint();
        fixture.data().journal().submit(new DeleteTopicCommand(topic.id())).join();
        assertThat(segments()).isNotEmpty();
        store.beforeSave = () -> assertThat(segments()).isNotEmpty();
        fixture.data().checkpoint();
        assertThat(segments()).isEmpty();
        assertThat(disk.exists(ShardDataFixture.ROOT.resolve("shards/0/topics/t-" + topic.id())))
                .isFalse();
    }

    @Test
    void startupRemovesFilesOfTopicDeletedBeforeACrash() throws IOException {
        publish(10);
        fixture.data().checkpoint();
        fixture.data().journal().submit(new DeleteTopicCommand(topic.id())).join();
        SimulatedDisk after = disk.afterPowerCut(Survival.NOTHING, new Random(1));
        assertThat(after.files()).anyMatch(file -> file.toString().endsWith(".log"));
        try (ShardDataFixture recovered = ShardDataFixture.open(after, new InMemoryCheckpointStore(store.load()))) {
            assertThat(recovered.topic("t")).isEmpty();
            assertThat(after.files()).noneMatch(file -> file.toString().endsWith(".log"));
        }
    }

    @Test
    void failedFileDeletionDoesNotFailTheCheckpointAndIsRetriedAtStartup() throws IOException {
        publish(10);
        fixture.data().checkpoint();
        fixture.data().journal().submit(new DeleteTopicCommand(topic.id())).join();
        disk.setHook((operation, path) -> {
            if (operation == Operation.DELETE) {
                throw new IOException("Permission denied");
            }
        });
        assertThat(fixture.data().checkpoint()).isTrue();
        assertThat(store.load().rows(Catalog.TOPICS)).isEmpty();
        assertThat(segments()).isNotEmpty();
        disk.setHook((operation, path) -> {});
        fixture.close();
        ShardDataFixture.open(disk, store).close();
        assertThat(segments()).isEmpty();
    }

    @Test
    void backupRetainsSegmentsUntilTheDiskIsFullButNeverTheJournal() throws IOException {
        publish(10);
        try (OutgoingSnapshot backup =
                checkpointer().pinNow(fixture.data().journal()).files()) {
            publish(1500);
            fixture.data().journal().submit(new DeleteTopicCommand(topic.id())).join();
            fixture.data().checkpoint();
            backup.open(backup.pieces().get(1)).close();
            create("other");
            assertThat(disk.files())
                    .filteredOn(file -> file.toString().endsWith(".journal"))
                    .hasSizeLessThan(3);

            checkpointer().setDiskFull(true);
            fixture.data().checkpoint();
            assertThat(segments()).isEmpty();
        }
    }

    @Test
    void backupHasTheStateAtTheCutAndTheCheckpointStillCoversLaterCommands() throws IOException {
        CompletableFuture<PinnedCheckpoint> backup = new CompletableFuture<>();
        Journal journal = fixture.data().journal();
        publish(3);
        journal.view(position -> {
                    checkpointer().pinAt(position, journal, backup);
                    return position;
                })
                .join();
        publish(2);
        fixture.data().checkpoint();

        assertThat(backup.join().state().rows(Logs.LOGS).get(topic.partition(0)).end())
                .isEqualTo(3);
        assertThat(store.load().rows(Logs.LOGS).get(topic.partition(0)).end()).isEqualTo(5);
    }

    @Test
    void rewriteDoesNotReplaceAFileOfASnapshotThatWasOpenedMeanwhile() throws IOException {
        publish(100);
        fixture.data().checkpoint();
        try (PlainSegmentRewrite rewrite = PlainSegmentRewrite.ofOldestPlain(
                        fixture.log(topic.partition(0)), 0, batch -> batch)
                .orElseThrow()) {
            assertThat(rewrite.advance(1 << 20)).isFalse();
            assertThat(rewrite.advance(1 << 20)).isTrue();
            OutgoingSnapshot snapshot = checkpointer().openSnapshot();
            checkpointer().tryReplace(rewrite.output());
            assertThat(disk.files()).anyMatch(file -> file.toString().endsWith(".rewritten"));

            snapshot.close();
            checkpointer().tryReplace(rewrite.output());
            assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(".rewritten"));
        }
    }

    @Test
    void checkpointRequestIsClearedByTheNextCheckpoint() throws IOException {
        assertThat(checkpointer().isCheckpointRequested()).isFalse();
        checkpointer().requestCheckpoint();
        assertThat(checkpointer().isCheckpointRequested()).isTrue();
        fixture.data().checkpoint();
        assertThat(checkpointer().isCheckpointRequested()).isFalse();
    }

    @Test
    void checkpointOfAClosedJournalFailsInsteadOfHanging() throws IOException {
        publish(1);
        fixture.data().journal().close();
        assertThatIOException().isThrownBy(() -> fixture.data().checkpoint());
        assertThat(store.saved).isEmpty();
    }

    /** The amount of stored data does not affect how much a restart replays. */
    @Test
    void restartReplaysOnlyCommandsAfterTheCheckpoint() throws IOException {
        publish(500);
        fixture.data().checkpoint();
        publish(3);
        SimulatedDisk after = disk.afterPowerCut(Survival.EVERYTHING, new Random(1));
        try (ShardDataFixture recovered = ShardDataFixture.open(after, new InMemoryCheckpointStore(store.load()))) {
            assertThat(recovered.data().recovery().commands()).isEqualTo(3);
            assertThat(recovered.data().recovery().bytes()).isLessThan(3 * 300);
            assertThat(recovered.log(topic.partition(0)).end()).isEqualTo(503);
        }
    }
}
