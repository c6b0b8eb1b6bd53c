package io.mq.core.checkpoint;

import static io.mq.core.broker.shard.ShardDataFixture.NOW;
import static io.mq.core.broker.shard.ShardDataFixture.SEGMENT_BYTES;
import static io.mq.core.broker.shard.ShardDataFixture.payloads;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.shard.RaftJournalSource;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.queue.ScheduleCommand;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.encryption.XaesGcm;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.NumberedFile;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.message.PartitionId;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.queue.DelayIndex;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.CleaningPass;
import io.mq.core.storage.Cleanings;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.PlainSegmentRewrite;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.storage.repair.Scrubber;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot is installed completely or not at all, and the sender keeps its files during the transfer. */
class RaftSnapshotTest {

    private static final RaftJournalConfig CONFIG = new RaftJournalConfig(32 << 10, 8 << 10, 1 << 20, 4);

    private final SimulatedRaftLog log = new SimulatedRaftLog();
    private final Random random = new Random(1);
    private Node sender;
    private Node receiver;
    private Topic topic;

    private static final class Node {
        private final SimulatedDisk disk;
        private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        private final ShardDataFixture fixture;
        private SimulatedRaftLog.Member member;

        Node(SimulatedRaftLog log) throws IOException {
            this(log, new SimulatedDisk(), StateImage.EMPTY);
        }

        Node(SimulatedRaftLog log, SimulatedDisk disk, StateImage saved) throws IOException {
            this.disk = disk;
            store.replace(saved);
            fixture = ShardDataFixture.open(
                    disk,
                    store,
                    new RaftJournalSource(
                            CONFIG,
                            JournalListener.NONE,
                            checkpoint -> replica -> member = log.join(replica, checkpoint),
                            Thread::new));
        }

        List<Path> segments() {
            return disk.files().stream()
                    .filter(file -> file.toString().contains("/shards/")
                            && file.toString().endsWith(".log"))
                    .toList();
        }

        LogPosition install(IncomingRaftSnapshot snapshot) throws IOException {
            return fixture.data().install(snapshot, member.replica());
        }
    }

    @BeforeEach
    void fillSender() throws IOException {
        sender = new Node(log);
        receiver = new Node(log);
        sender.member.lead();
        commit(new RaiseLevelCommand(FeatureLevels.NEWEST));
        topic = create("t");
        publish("m", 60);
        sender.fixture.data().checkpoint();
    }

    @AfterEach
    void close() throws IOException {
        sender.fixture.close();
        receiver.fixture.close();
    }

    private Topic create(String name) {
        return sender.fixture
                .data()
                .journal()
                .submit(new CreateTopicCommand(name, 1, TopicConfig.DEFAULTS, SEGMENT_BYTES, NOW))
                .join()
                .topic();
    }

    private void publish(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            sender.fixture
                    .data()
                    .journal()
                    .submit(ShardDataFixture.append(topic.partition(0), prefix + i + ".".repeat(200)))
                    .join();
        }
    }

    /** Advances the log start past all messages but the last. */
    private void advanceStart() {
        sender.fixture
                .data()
                .journal()
                .submit(new AdvanceLogStartCommand(topic.partition(0), 59))
                .join();
    }

    private OutgoingSnapshot open() throws IOException {
        return sender.fixture.data().checkpointer().openSnapshot();
    }

    private List<String> received() {
        return payloads(receiver.fixture.log(topic.partition(0)));
    }

    @Test
    void snapshotIncludesScheduledMessages() throws IOException {
        PartitionId side = topic.partition(0).side(SideLogKind.DAY);
        sender.fixture
                .data()
                .journal()
                .submit(new ScheduleCommand(
                        side, 7, ShardDataFixture.append(side, "tomorrow").batch()))
                .join();
        sender.fixture.data().checkpoint();

        try (OutgoingSnapshot snapshot = open()) {
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }

        assertThat(payloads(receiver.fixture.log(side))).containsExactly("tomorrow");
        assertThat(receiver.fixture.data().state().delayIndexes().all().map(DelayIndex::waiting))
                .containsExactly(1L);
    }

    @Test
    void receiverGetsTheSendersStateAndAppliesLaterEntries() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            LogPosition installed =
                    receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
            assertThat(installed).isEqualTo(snapshot.position());
        }
        assertThat(received()).hasSize(60).isEqualTo(payloads(sender.fixture.log(topic.partition(0))));
        assertThat(receiver.store.load()).isEqualTo(sender.store.load());
        assertThat(receiver.disk.files()).noneMatch(file -> file.toString().contains("incoming"));
        publish("later", 1);
        // The simulated Raft log delivers all entries from the first. The receiver skips those that the snapshot
        // contains.
        receiver.member.deliver(Integer.MAX_VALUE);
        assertThat(received()).hasSize(61);
    }

    @Test
    void installDiscardsTheReceiversPreviousData() throws IOException {
        receiver.member.deliver(30);
        receiver.fixture.data().checkpoint();
        sender.fixture
                .data()
                .journal()
                .submit(new DeleteTopicCommand(topic.id()))
                .join();
        create("other");
        sender.fixture.data().checkpoint();
        assertThat(receiver.segments()).isNotEmpty();
        try (OutgoingSnapshot snapshot = open()) {
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }
        assertThat(receiver.fixture.topic("t")).isEmpty();
        assertThat(receiver.fixture.topic("other")).isPresent();
        assertThat(receiver.segments()).isEmpty();
    }

    @Test
    void outdatedSnapshotIsNotInstalled() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            publish("later", 1);
            receiver.member.deliver(Integer.MAX_VALUE);
            LogPosition installed =
                    receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
            assertThat(installed.index()).isGreaterThan(snapshot.position().index());
        }
        assertThat(received()).hasSize(61);
    }

    @Test
    void corruptSegmentIsRejectedAndFetchedAgain() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot damaged = RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random);
            Path segment = receiver.disk.files().stream()
                    .filter(file -> file.toString().contains("incoming")
                            && file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
            receiver.disk.flipBit(segment, 8 * 100);
            assertThatIOException()
                    .isThrownBy(() -> receiver.install(damaged))
                    .isInstanceOf(CorruptFileException.class);
            assertThat(receiver.fixture.topic("t")).isEmpty();
            assertThat(receiver.fixture.data().journal().isHealthy()).isTrue();
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }
        assertThat(received()).hasSize(60);
    }

    @Test
    void corruptStateImageIsRejected() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot damaged = RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random);
            receiver.disk.flipBit(receiver.fixture.directory().incoming().resolve("image"), 100);
            assertThatIOException()
                    .isThrownBy(() -> receiver.install(damaged))
                    .isInstanceOf(CorruptFileException.class);
        }
        assertThat(receiver.fixture.data().journal().isHealthy()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void snapshotThatLacksASegmentIsRejected(int missingPiece) throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random);
            List<SnapshotPiece> pieces = new ArrayList<>(snapshot.pieces());
            pieces.remove(missingPiece);
            IncomingRaftSnapshot lacking = IncomingRaftSnapshot.begin(receiver.fixture.directory(), pieces, Map.of());
            ByteBuffer image = ByteBuffer.allocate((int) snapshot.image().bytes());
            snapshot.read(0, 0, image);
            lacking.append(0, image.flip());
            assertThatIOException()
                    .isThrownBy(() -> receiver.install(lacking))
                    .withMessageContaining("the sender lacks offsets");
        }
        assertThat(receiver.fixture.data().journal().isHealthy()).isTrue();
    }

    private IncomingRaftSnapshot beginWithDamage(OutgoingSnapshot snapshot, DamagedOffsets... ranges)
            throws IOException {
        return IncomingRaftSnapshot.begin(
                receiver.fixture.directory(),
                snapshot.pieces(),
                Map.of(snapshot.pieces().get(1).name(), List.of(ranges)));
    }

    /** @param damagedByte 10 is in the header of the receiver's first batch, and 200 in its payload */
    @ParameterizedTest
    @ValueSource(ints = {10, 200})
    void damagedSegmentDoesNotReplaceAnyIntactBatch(int damagedByte) throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
            receiver.disk.flipBit(receiver.segments().get(0), 8L * damagedByte);
            DamagedOffsets first = new DamagedOffsets(0, 1);

            assertThatIOException()
                    .isThrownBy(() -> beginWithDamage(snapshot, new DamagedOffsets(0, 2)))
                    .withMessageContaining("waiting for the sender to repair it");
            assertThatIOException()
                    .isThrownBy(() -> beginWithDamage(snapshot, first, new DamagedOffsets(59, 60)))
                    .withMessageContaining("waiting for the sender to repair it");
            assertThat(beginWithDamage(snapshot, first).pieces()).isEqualTo(snapshot.pieces());
        }
    }

    /** Tiers and evicts the sender's complete segments, while the receiver lags with all of their files. */
    private List<TieredSegment> evictOnSender() throws IOException {
        miss(0);
        return evictCompleteSegments();
    }

    private List<TieredSegment> evictCompleteSegments() throws IOException {
        LogTier tier = sender.fixture.log(topic.partition(0)).tier();
        for (LogTier.Pending file : tier.pending()) {
            TieredSegment row = new TieredSegment(
                    topic.partition(0), file.baseOffset(), file.endOffset(), file.bytes(), 0, 0, false, 0);
            sender.fixture
                    .data()
                    .journal()
                    .submit(new AddTieredSegmentCommand(row))
                    .join();
            tier.evict(row);
        }
        publish("later", 1);
        sender.fixture.data().checkpoint();
        assertThat(tier.segments())
                .hasSizeGreaterThan(2)
                .noneMatch(row -> tier.findCopy(row).isPresent());
        return List.copyOf(tier.segments());
    }

    @Test
    void receiverKeepsEvenDamagedCopiesOfTieredSegments() throws IOException {
        List<TieredSegment> rows = evictOnSender();
        Path truncated = receiver.segments().get(1);
        receiver.disk.setContent(truncated, Arrays.copyOf(receiver.disk.content(truncated), 500));
        receiver.disk.flipBit(receiver.segments().get(0), 8 * 200);

        try (OutgoingSnapshot snapshot = open()) {
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }

        LogTier tier = receiver.fixture.log(topic.partition(0)).tier();
        assertThat(rows).allMatch(row -> tier.findEvicted(row.baseOffset()).isEmpty());
        assertThat(tier.evictable()).containsExactlyElementsOf(rows);
    }

    /** Leaves the sender with only the first batch of its first tiered segment. */
    private TieredSegment keepShortCopyOnSender() throws IOException {
        Path first = sender.segments().get(0);
        byte[] whole = sender.disk.content(first);
        TieredSegment row = evictOnSender().get(0);
        int batchBytes = RecordBatch.frameSize(ByteBuffer.wrap(whole).order(ByteOrder.LITTLE_ENDIAN), 0);
        sender.disk.replace(first, Arrays.copyOf(whole, batchBytes));
        return row;
    }

    @Test
    void restoredPartOfALostObjectIsInstalled() throws IOException {
        Path first = sender.segments().get(0);
        TieredSegment row = keepShortCopyOnSender();
        sender.disk.replace(first.resolveSibling(NumberedFile.name(1, ".log")), new byte[0]);

        try (OutgoingSnapshot snapshot = open()) {
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }
        assertThat(receiver.fixture.log(row.partition()).tier().findEvicted(0)).isEmpty();
    }

    @Test
    void shortCopyOfATieredSegmentDoesNotReplaceTheReceivers() throws IOException {
        TieredSegment row = keepShortCopyOnSender();

        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot fetched = RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random);
            assertThatIOException()
                    .isThrownBy(() -> receiver.install(fetched))
                    .withMessageContaining("the sender lacks offsets 1 to " + (row.endOffset() - 1));
        }
    }

    @Test
    void copiesOfTieredSegmentsSurviveAPowerCutAtAnyStepOfTheInstallation() throws IOException {
        int tiered = evictOnSender().size();
        List<Path> copies = receiver.segments().subList(0, tiered);
        List<SimulatedDisk> cuts = new ArrayList<>();
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot fetched = RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random);
            receiver.disk.setHook((operation, path) -> {
                for (SimulatedDisk.Survival survival : SimulatedDisk.Survival.values()) {
                    cuts.add(receiver.disk.afterPowerCut(survival, random));
                }
            });
            receiver.install(fetched);
            receiver.disk.setHook((operation, path) -> {});
        }

        assertThat(cuts).isNotEmpty();
        for (SimulatedDisk disk : cuts) {
            IncomingRaftSnapshot.finish(
                    new ShardDirectory(disk, receiver.fixture.directory().root(), 0), new InMemoryCheckpointStore());
            for (Path copy : copies) {
                assertThat(disk.content(copy)).isEqualTo(receiver.disk.content(copy));
            }
        }
    }

    /** Brings the receiver up to date, and returns the size of the messages that it then misses. */
    private long miss(int messages) throws IOException {
        receiver.member.deliver(Integer.MAX_VALUE);
        receiver.fixture.data().checkpoint();
        long before = sender.fixture.log(topic.partition(0)).sizeInBytes();
        publish("missed", messages);
        sender.fixture.data().checkpoint();
        return sender.fixture.log(topic.partition(0)).sizeInBytes() - before;
    }

    /** Installs a snapshot as a node that is short of space does, and returns the segment bytes fetched. */
    private long catchUp(Node node) throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot begun = RaftSnapshotTransfer.beginReusing(snapshot, node.fixture);
            long bytes = begun.missingBytes();
            node.fixture
                    .data()
                    .checkpointer()
                    .eraseDeletedBefore(begun, node.fixture.data().journal());
            node.install(RaftSnapshotTransfer.fetch(snapshot, begun, random));
            return bytes;
        }
    }

    private void assertCaughtUp(Node node) {
        assertThat(payloads(node.fixture.log(topic.partition(0))))
                .isEqualTo(payloads(sender.fixture.log(topic.partition(0))));
    }

    /** Merges the node's closed segments from one to another, and returns the offset after them. */
    private long clean(Node node, int first, int last, LongPredicate isKept) throws IOException {
        SegmentLog own = node.fixture.log(topic.partition(0));
        long end = own.closedSegments().get(last).endOffset();
        Cleanings.clean(
                node.fixture.data().checkpointer(),
                own,
                own.closedSegments().get(first).baseOffset(),
                end,
                isKept);
        assertThat(own.beginCleaning().advanceCleanPoint(end)).isTrue();
        return end;
    }

    private void assertSameFilesAsSender() throws IOException {
        SegmentLog own = receiver.fixture.log(topic.partition(0));
        assertThat(Cleanings.offsets(own)).isEqualTo(Cleanings.offsets(sender.fixture.log(topic.partition(0))));
        assertThat(receiver.segments()).isEqualTo(sender.segments());
        assertThat(own.cleanPoint()).isZero();
    }

    @Test
    void receiverEndsUpWithExactlyTheSendersVersionsAndReusesEqualOnes() throws IOException {
        publish("n", 60);
        sender.fixture.data().checkpoint();
        catchUp(receiver);
        clean(sender, 0, 1, offset -> offset % 2 == 0);
        clean(receiver, 0, 1, offset -> offset % 2 == 0);
        clean(sender, 1, 2, offset -> offset % 3 == 0);
        clean(receiver, 2, 3, offset -> offset % 5 == 0);
        commit(ShardDataFixture.append(topic.partition(0), "last"));
        long different = sender.disk.size(sender.segments().get(1))
                + sender.disk.size(sender.segments().get(2));

        assertThat(catchUp(receiver)).isBetween(different, different + 200);
        assertSameFilesAsSender();
    }

    @Test
    void resumedTransferKeepsNothingOfAnotherVersion() throws IOException {
        try (OutgoingSnapshot first = open()) {
            RaftSnapshotTransfer.fetch(first, receiver.fixture.directory(), random);
        }
        clean(sender, 0, 1, offset -> offset % 2 == 0);

        catchUp(receiver);

        assertSameFilesAsSender();
    }

    @Test
    void openSnapshotKeepsTheFilesThatACleaningReplaces() throws IOException {
        List<Path> before = sender.segments();
        try (OutgoingSnapshot snapshot = open()) {
            clean(sender, 0, 1, offset -> false);
            sender.fixture.data().checkpoint();
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }
        sender.fixture.data().checkpoint();

        assertThat(received()).hasSize(60);
        assertThat(sender.segments()).hasSize(before.size() - 1).doesNotContain(before.get(0), before.get(1));
    }

    @Test
    void filesThatAnOpenSnapshotKeepsDoNotFillTheDisk() throws IOException {
        CleaningPass pass = sender.fixture.log(topic.partition(0)).beginCleaning();
        Checkpointer checkpointer = sender.fixture.data().checkpointer();
        try (SegmentRewrite rewrite = Cleanings.rewrite(pass, 0, 60, offset -> true)) {
            OutgoingSnapshot snapshot = open();
            sender.disk.setCapacity(sender.disk.usedBytes() + rewrite.bytes() - 1);
            assertThat(checkpointer.tryReplace(rewrite)).isFalse();

            snapshot.close();
            assertThat(checkpointer.tryReplace(rewrite)).isTrue();
        }
    }

    @Test
    void mergedSegmentCountsAsTheLastCopyOfWhatIsDamagedOnTheSender() throws IOException {
        catchUp(receiver);
        long end = clean(receiver, 0, 1, offset -> true);
        try (OutgoingSnapshot snapshot = open()) {
            Map<String, List<DamagedOffsets>> damaged =
                    Map.of(snapshot.pieces().get(2).name(), List.of(new DamagedOffsets(end - 1, end)));

            assertThatThrownBy(
                            () -> IncomingRaftSnapshot.begin(receiver.fixture.directory(), snapshot.pieces(), damaged))
                    .hasMessageContaining("waiting for the sender to repair it");
        }
    }

    private void commit(Command<?> command) throws IOException {
        sender.fixture.data().journal().submit(command).join();
        sender.fixture.data().checkpoint();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void onlyMissedBytesAreFetchedAndNeedSpace(int messages) throws IOException {
        long missed = miss(messages);
        receiver.disk.setCapacity(receiver.disk.usedBytes() + missed + 1000);
        assertThat(catchUp(receiver)).isEqualTo(missed);
        assertCaughtUp(receiver);
    }

    @Test
    void damagedLocalSegmentIsFetched() throws IOException {
        long missed = miss(1);
        Path damaged = receiver.segments().get(1);
        receiver.disk.flipBit(damaged, 8 * 1000);
        assertThat(catchUp(receiver)).isEqualTo(missed + sender.disk.size(damaged));
        assertCaughtUp(receiver);
    }

    @Test
    void damagedActiveSegmentStaysUntilTheNextAttemptHasFetchedIt() throws IOException {
        miss(1);
        Path active = receiver.segments().getLast();
        receiver.disk.flipBit(active, 8 * 200);
        assertThatIOException().isThrownBy(() -> catchUp(receiver)).isInstanceOf(CorruptFileException.class);
        assertThat(receiver.segments()).contains(active);
        publish("later", 1);
        sender.fixture.data().checkpoint();
        assertThat(catchUp(receiver)).isEqualTo(sender.disk.size(active));
        assertCaughtUp(receiver);
    }

    private void rewriteOldestPlain(Node node, UnaryOperator<RecordBatch> change) throws IOException {
        try (PlainSegmentRewrite rewrite = PlainSegmentRewrite.ofOldestPlain(
                        node.fixture.log(topic.partition(0)), 0, batch -> {
                            RecordBatch changed = change.apply(batch);
                            changed.stamp(batch.baseOffset());
                            return changed;
                        })
                .orElseThrow()) {
            assertThat(rewrite.advance(SEGMENT_BYTES)).isFalse();
            assertThat(rewrite.advance(SEGMENT_BYTES)).isTrue();
            rewrite.output().tryReplace();
        }
    }

    @Test
    void intactSegmentWithOtherMessagesIsFetched() throws IOException {
        miss(1);
        rewriteOldestPlain(receiver, batch -> ShardDataFixture.batch("x" + batch.baseOffset() + ".".repeat(200)));
        catchUp(receiver);
        assertCaughtUp(receiver);
    }

    @Test
    void divergedReplicaReusesNothing() throws IOException {
        miss(1);
        receiver.fixture.directory().diverged().advanceTo(1);
        assertThat(catchUp(receiver))
                .isEqualTo(sender.fixture.log(topic.partition(0)).sizeInBytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentsThatTheNodesEncryptSeparatelyAreReused(boolean isSenderAhead) throws IOException {
        long missed = miss(1);
        XaesGcm cipher = new XaesGcm(new byte[32], random);
        for (Node node : List.of(sender, receiver, isSenderAhead ? sender : receiver)) {
            rewriteOldestPlain(node, batch -> EncryptedBatch.encrypt(batch, topic.id(), 0, 1, cipher));
        }
        assertThat(catchUp(receiver)).isEqualTo(missed);
    }

    private TieredSegment tierFirstSegment() throws IOException {
        LogTier.Pending file =
                sender.fixture.log(topic.partition(0)).tier().pending().get(0);
        TieredSegment row = new TieredSegment(topic.partition(0), 0, file.endOffset(), file.bytes(), 0, 0, false, 0);
        commit(new AddTieredSegmentCommand(row));
        return row;
    }

    @Test
    void evictionDuringTheTransferDoesNotFailIt() throws IOException {
        TieredSegment row = tierFirstSegment();
        miss(1);
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot begun = RaftSnapshotTransfer.beginReusing(snapshot, receiver.fixture);
            receiver.fixture.log(row.partition()).tier().evict(row);
            receiver.fixture.data().checkpoint();

            receiver.install(RaftSnapshotTransfer.fetch(snapshot, begun, random));
        }
        assertThat(receiver.fixture.log(row.partition()).tier().findEvicted(0)).contains(row);
    }

    @Test
    void segmentThatOnlyTheReceiverHasEvictedIsNotFetched() throws IOException {
        TieredSegment row = tierFirstSegment();
        miss(1);
        receiver.fixture.log(row.partition()).tier().evict(row);
        long missed = miss(1);
        assertThat(catchUp(receiver)).isEqualTo(missed);
        assertThat(receiver.fixture.log(row.partition()).tier().findEvicted(0)).contains(row);
    }

    /** At offset 61, all of the receiver's messages are deleted, but its active segment is still needed. */
    @ParameterizedTest
    @ValueSource(ints = {45, 61, 90})
    void deletedMessagesMakeRoomOnANearlyFullDisk(int start) throws IOException {
        long missed = miss(45);
        commit(new AdvanceLogStartCommand(topic.partition(0), start));
        long segmentBytes = receiver.fixture.log(topic.partition(0)).sizeInBytes();
        receiver.disk.setCapacity(receiver.disk.usedBytes() + segmentBytes / 4);
        assertThat(catchUp(receiver)).isLessThanOrEqualTo(missed);
        assertCaughtUp(receiver);
    }

    private void eraseAndAbandon() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot begun = RaftSnapshotTransfer.beginReusing(snapshot, receiver.fixture);
            receiver.fixture
                    .data()
                    .checkpointer()
                    .eraseDeletedBefore(begun, receiver.fixture.data().journal());
        }
    }

    private List<DamagedSegment> scrubReceiver() {
        new Scrubber(() -> List.of(receiver.fixture.log(topic.partition(0)))).advance(Long.MAX_VALUE);
        return receiver.fixture.data().damagedSegments().all();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentThatWillHoldRetainedMessagesIsNotErased(boolean isTiered) throws IOException {
        miss(20);
        if (isTiered) {
            evictCompleteSegments();
        } else {
            receiver.fixture.directory().diverged().advanceTo(1);
        }
        commit(new AdvanceLogStartCommand(topic.partition(0), 61));
        eraseAndAbandon();

        receiver.member.deliver(Integer.MAX_VALUE);
        receiver.fixture.data().checkpoint();
        receiver.fixture.close();
        receiver = new Node(log, receiver.disk, receiver.store.load());

        assertThat(received().get(0)).startsWith("missed1.");
        assertThat(scrubReceiver()).isEmpty();
    }

    @Test
    void erasedSegmentsAreNotRepaired() throws IOException {
        miss(45);
        commit(new AdvanceLogStartCommand(topic.partition(0), 90));
        eraseAndAbandon();
        assertThat(scrubReceiver()).isEmpty();
        assertThat(PlainSegmentRewrite.plainBytes(receiver.fixture.log(topic.partition(0))))
                .isZero();

        receiver.fixture.close();
        receiver = new Node(log, receiver.disk, receiver.store.load());
        assertThat(scrubReceiver()).isNotEmpty();
        eraseAndAbandon();
        assertThat(scrubReceiver()).isEmpty();
    }

    @Test
    void emptyActiveSegmentIsStillRepairedAfterAnErasure() throws IOException {
        commit(new AdvanceLogStartCommand(topic.partition(0), 60));
        miss(0);
        eraseAndAbandon();
        publish("later", 1);
        miss(0);

        receiver.disk.flipBit(receiver.segments().get(0), 8 * 200);

        assertThat(scrubReceiver()).hasSize(1);
    }

    @Test
    void segmentThatCannotBeErasedDoesNotStopTheOthers() throws IOException {
        Topic large = topic;
        Topic small = create("a");
        topic = small;
        publish("m", 10);
        topic = large;
        miss(20);
        commit(new DeleteTopicCommand(small.id()));
        commit(new AdvanceLogStartCommand(topic.partition(0), 59));
        // The replacement of the small topic's active segment does not fit.
        receiver.disk.setCapacity(receiver.disk.usedBytes() + 1000);

        catchUp(receiver);

        assertCaughtUp(receiver);
    }

    @Test
    void outdatedSnapshotErasesNoNewerTopic() throws IOException {
        topic = create("newer");
        publish("m", 20);
        receiver.member.deliver(Integer.MAX_VALUE);
        catchUp(receiver);
        assertCaughtUp(receiver);
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 75})
    void receiverCatchesUpEitherWayAfterAPowerCutAtAnyStep(int start) throws IOException {
        miss(20);
        commit(new AdvanceLogStartCommand(topic.partition(0), start));
        Map<SimulatedDisk, StateImage> cuts = new LinkedHashMap<>();
        receiver.disk.setHook((operation, path) -> {
            for (SimulatedDisk.Survival survival : SimulatedDisk.Survival.values()) {
                cuts.put(receiver.disk.afterPowerCut(survival, random), receiver.store.load());
            }
        });
        catchUp(receiver);
        receiver.disk.setHook((operation, path) -> {});

        for (Map.Entry<SimulatedDisk, StateImage> cut : cuts.entrySet()) {
            receiver.fixture.close();
            receiver = new Node(log, cut.getKey(), cut.getValue());
            if (random.nextBoolean()) {
                receiver.member.deliver(Integer.MAX_VALUE);
            } else {
                try {
                    catchUp(receiver);
                } catch (CorruptFileException torn) {
                    catchUp(receiver);
                }
            }
            assertCaughtUp(receiver);
        }
    }

    @Test
    void closingASnapshotDoesNotWaitForACheckpoint() throws IOException {
        OutgoingSnapshot snapshot = open();
        synchronized (sender.fixture.data().checkpointer()) {
            assertThat(CompletableFuture.runAsync(snapshot::close)).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void logIsReleasedUpToAnOpenSnapshot() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            assertThat(sender.member.takeReleased()).isEqualTo(snapshot.position());
            miss(1);
            assertThat(sender.member.takeReleased()).isEqualTo(snapshot.position());
        }
    }

    @Test
    void logIsReleasedAgainWhenAFullDiskPreventsACheckpoint() throws IOException {
        miss(1);
        LogPosition saved = receiver.member.takeReleased();
        receiver.disk.setCapacity(receiver.disk.usedBytes());
        receiver.member.deliver(Integer.MAX_VALUE);
        assertThat(receiver.fixture.data().checkpoint()).isFalse();
        assertThat(receiver.member.takeReleased()).isEqualTo(saved);
    }

    @Test
    void incompleteSnapshotIsRejected() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            IncomingRaftSnapshot begun =
                    IncomingRaftSnapshot.begin(receiver.fixture.directory(), snapshot.pieces(), Map.of());
            assertThatIOException().isThrownBy(() -> receiver.install(begun));
            begun.append(0, ByteBuffer.wrap(new byte[] {1}));
            assertThatIOException()
                    .isThrownBy(() -> receiver.install(begun))
                    .withMessageStartingWith(
                            "1 of %d bytes".formatted(snapshot.pieces().get(0).bytes()));
        }
    }

    @Test
    void interruptedTransferIsResumed() throws IOException {
        try (OutgoingSnapshot snapshot = open()) {
            RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random);
        }
        publish("later", 20);
        sender.fixture.data().checkpoint();
        try (OutgoingSnapshot next = open()) {
            IncomingRaftSnapshot again =
                    IncomingRaftSnapshot.begin(receiver.fixture.directory(), next.pieces(), Map.of());
            assertThat(again.receivedBytes(0)).isZero();
            for (int piece = 1; piece < 4; piece++) {
                assertThat(again.receivedBytes(piece))
                        .isEqualTo(next.pieces().get(piece).bytes());
            }
            receiver.install(RaftSnapshotTransfer.fetch(next, receiver.fixture.directory(), random));
        }
        assertThat(received()).hasSize(80);
    }

    @Test
    void senderKeepsSegmentsUntilTheSnapshotIsClosed() throws IOException {
        List<Path> lent = sender.segments();
        try (OutgoingSnapshot snapshot = open()) {
            advanceStart();
            sender.fixture.data().checkpoint();
            sender.fixture
                    .data()
                    .journal()
                    .submit(new DeleteTopicCommand(topic.id()))
                    .join();
            sender.fixture.data().checkpoint();
            assertThat(sender.segments()).containsAll(lent);
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }
        assertThat(received()).hasSize(60);
        assertThat(sender.fixture.data().checkpointer().isCheckpointRequested()).isTrue();
        sender.fixture.data().checkpoint();
        assertThat(sender.segments()).isEmpty();
        assertThat(sender.disk.files()).noneMatch(file -> file.toString().contains("outgoing"));
    }

    @Test
    void snapshotOmitsSegmentsBeforeTheLogStart() throws IOException {
        advanceStart();
        sender.fixture.data().checkpoint();
        try (OutgoingSnapshot snapshot = open()) {
            assertThat(snapshot.pieces()).hasSize(2);
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, receiver.fixture.directory(), random));
        }
        assertThat(received()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../../etc/passwd",
                "a/0/../../../../00000000000000000000.log",
                "../0/00000000000000000000.log",
                "a/0/00000000000000000000.index",
                "/a/0/00000000000000000000.log",
                "complete",
                ""
            })
    void rejectsPathTraversalAndUnexpectedFileNames(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SnapshotPiece(name, 1))
                .withMessageContaining(name);
    }

    @Test
    void acceptsValidSegmentPaths() {
        assertThat(Stream.of("orders-1", "a.b_c-12")
                        .map(name -> new SnapshotPiece(name + "/0/" + "0".repeat(20) + ".log", 0)))
                .hasSize(2);
    }

    @Test
    void emptySegmentIsTransferred() throws IOException {
        sender.fixture.data().checkpoint();
        Path lost = sender.segments().get(0);
        sender.fixture.directory().disk().replace(lost, new byte[0]);
        try (OutgoingSnapshot snapshot = open()) {
            assertThat(snapshot.pieces()).anyMatch(piece -> piece.bytes() == 0);
            Map<String, List<DamagedOffsets>> damaged =
                    Map.of(snapshot.pieces().get(1).name(), List.of());
            IncomingRaftSnapshot begun =
                    IncomingRaftSnapshot.begin(receiver.fixture.directory(), snapshot.pieces(), damaged);
            receiver.install(RaftSnapshotTransfer.fetch(snapshot, begun, random));
        }
        assertThat(receiver.segments()).extracting(Path::getFileName).contains(lost.getFileName());
    }
}
