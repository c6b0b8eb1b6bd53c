package io.mq.core.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.Receipt;
import io.mq.core.command.Receipts;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which receipts the journals write. {@code OfflineRecoveryTest} tests their use. */
class ReceiptsTest {

    private static final PartitionId LOG = new PartitionId(1, 0);
    private static final Path DIRECTORY = Path.of("/journal");
    private static final JournalConfig FILES = new JournalConfig(16 << 10, 2 << 10, 1 << 20, 1 << 20, 0);
    private static final RaftJournalConfig RAFT = new RaftJournalConfig(4 << 10, 4 << 10, 1 << 20, 1);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final SimulatedRaftLog raft = new SimulatedRaftLog();
    private final List<SimulatedRaftLog.Member> members = new ArrayList<>();
    private final List<Journal> opened = new ArrayList<>();

    private static final class Collected implements JournalSalvage.Visitor {
        private final List<Receipts> blocks = new ArrayList<>();

        @Override
        public void visit(long index, List<Command<?>> commands) {}

        @Override
        public void visit(Receipts receipts) {
            blocks.add(receipts);
        }

        List<Long> offsets() {
            return blocks.stream()
                    .flatMap(block -> block.stored().stream())
                    .map(Receipt::baseOffset)
                    .toList();
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Journal journal : opened) {
            journal.close();
        }
    }

    private static ShardState stateAt(int level) throws IOException {
        ShardState state = StateFixture.create().state();
        state.apply(0, new RaiseLevelCommand(level));
        state.apply(0, new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH));
        return state;
    }

    private static AppendCommand append(PartitionId log, String payload) {
        return new AppendCommand(log, RecordBatch.of(List.of(Records.record(payload))));
    }

    private static void publish(Journal journal, int count) {
        for (int i = 0; i < count; i++) {
            journal.submit(append(LOG, "m")).join();
        }
    }

    private Journal openFiles(int level) throws IOException {
        opened.add(FileJournal.open(
                FILES,
                disk,
                DIRECTORY,
                1,
                stateAt(level),
                JournalListener.NONE,
                Thread::new,
                Runnable::run,
                new Random(1),
                true));
        return opened.getLast();
    }

    private Journal openReplica(int level) throws IOException {
        RaftLog.Opener opener = replica -> {
            members.add(raft.join(replica, LogPosition.START));
            return members.getLast();
        };
        opened.add(
                RaftJournal.open(RAFT, LogPosition.START, stateAt(level), JournalListener.NONE, opener, Thread::new));
        return opened.getLast();
    }

    private Collected inFiles(Survival survival) throws IOException {
        Collected collected = new Collected();
        JournalSalvage.read(disk.afterPowerCut(survival, new Random(1)), DIRECTORY, collected);
        return collected;
    }

    private Collected inRaftLog() throws IOException {
        Collected collected = new Collected();
        raft.read(collected);
        return collected;
    }

    @Test
    void nextBlockCoversAllCommandsButListsOnlyStoredBatches() throws IOException {
        Journal journal = openFiles(FeatureLevels.NEWEST);
        publish(journal, 1);
        assertThatThrownBy(journal.submit(append(new PartitionId(9, 0), "refused"))::join)
                .hasMessageContaining("deleted");
        publish(journal, 2);

        Collected found = inFiles(Survival.NOTHING);

        assertThat(found.offsets()).containsExactly(0L, 1L);
        assertThat(found.blocks).extracting(Receipts::through).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void idleJournalWritesItsLastReceiptsWithoutAnFsyncAndTheNextBlockReplacesThem() throws IOException {
        Journal journal = openFiles(FeatureLevels.NEWEST);
        publish(journal, 1);

        journal.view(position -> position).join();

        assertThat(inFiles(Survival.EVERYTHING).offsets()).containsExactly(0L);
        assertThat(inFiles(Survival.NOTHING).offsets()).isEmpty();
        publish(journal, 1);
        assertThat(inFiles(Survival.NOTHING).offsets()).containsExactly(0L);
        assertThat(JournalInspection.inspect(disk, DIRECTORY))
                .allMatch(file -> file.damage().isEmpty());
    }

    @Test
    void eachFileHasTheEndsOfTheLogsOnce() throws IOException {
        Journal journal = openFiles(FeatureLevels.NEWEST);
        publish(journal, 100);

        List<Receipts> withEnds = inFiles(Survival.NOTHING).blocks.stream()
                .filter(block -> block.ends().isPresent())
                .toList();

        assertThat(withEnds).hasSize(2);
        assertThat(withEnds.get(1).ends())
                .contains(List.of(new Place(LOG, withEnds.get(1).through())));
    }

    @Test
    void endsOfManyLogsAreNotRepeatedInEverySmallFile() throws IOException {
        Journal journal = openFiles(FeatureLevels.NEWEST);
        journal.submit(new CreateTopicCommand("wide", 100, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH))
                .join();
        for (int i = 0; i < 400; i++) {
            journal.submit(append(new PartitionId(2, i % 100), "m")).join();
        }

        assertThat(JournalInspection.inspect(disk, DIRECTORY)).hasSizeGreaterThan(4);
        assertThat(inFiles(Survival.NOTHING).blocks)
                .filteredOn(block -> block.ends().isPresent())
                .hasSize(2);
    }

    @Test
    void largestCommandLeavesTheReceiptsToTheNextBlock() throws IOException {
        Journal journal = openReplica(FeatureLevels.NEWEST);
        members.get(0).lead();
        publish(journal, 1);
        int overhead = append(LOG, "x".repeat(1000)).sizeInBytes() + 4 - 1000;

        journal.submit(append(LOG, "x".repeat(RAFT.commandBytesMax() - overhead)))
                .join();

        assertThat(inRaftLog().offsets()).isEmpty();
        publish(journal, 1);
        assertThat(inRaftLog().offsets()).containsExactly(0L, 1L);
    }

    @Test
    void previousLevelHasNoReceipts() throws IOException {
        Journal files = openFiles(FeatureLevels.RELEASE_0_6);
        Journal replica = openReplica(FeatureLevels.RELEASE_0_6);
        members.get(0).lead();

        publish(files, 3);
        files.drain();
        publish(replica, 3);

        assertThat(inFiles(Survival.EVERYTHING).blocks).isEmpty();
        assertThat(inRaftLog().blocks).isEmpty();
    }

    @Test
    void newLeaderRecordsOnlyWhatTheOldOneDidNot() throws IOException {
        Journal old = openReplica(FeatureLevels.NEWEST);
        Journal next = openReplica(FeatureLevels.NEWEST);
        members.get(0).lead();
        publish(old, 3);

        members.get(1).lead();
        next.submit(new BarrierCommand()).join();

        assertThat(inRaftLog().offsets()).containsExactly(0L, 1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void receiptsOfAProposalInDoubtAreRepeatedOnlyIfItIsLost(boolean isCommitted) throws IOException {
        Journal journal = openReplica(FeatureLevels.NEWEST);
        members.get(0).lead();
        publish(journal, 1);
        raft.leaveInDoubt(isCommitted);
        assertThatThrownBy(journal.submit(new BarrierCommand())::join).hasRootCauseInstanceOf(IOException.class);

        journal.submit(new BarrierCommand()).join();

        assertThat(inRaftLog().offsets()).containsExactly(0L);
    }

    /** Covering them would declare the batches refused. */
    @Test
    void receiptsBeyondTheBoundAreGivenUpWithTheirCoverage() throws IOException {
        ShardState state = stateAt(FeatureLevels.NEWEST);
        PendingReceipts pending = PendingReceipts.of(state, 0, 56_000);
        LongStream.range(0, 100).forEach(i -> state.apply(1, append(LOG, "m")));
        pending.applied(1);
        assertThat(pending.unsent().orElseThrow().stored()).hasSize(100);

        state.apply(2, append(LOG, "m"));
        pending.applied(2);

        assertThat(pending.unsent()).contains(new Receipts(2, 2, List.of(), Optional.empty()));
    }

    /** These are the figures of docs/explanation/storage.md. */
    @Test
    void receiptTakesTwelveBytesInABusyShard() {
        long index = 100_000_000;
        List<Receipt> stored = LongStream.range(0, 1000)
                .mapToObj(i -> new Receipt(index + 1, new PartitionId(5, (int) i % 32), 100_000_000 + i, 10, -1))
                .toList();

        assertThat(List.of(0, 1, 1000))
                .map(count -> new Receipts(index, index + 1, stored.subList(0, count), Optional.empty())
                        .encode()
                        .remaining())
                .containsExactly(7, 19, 12_008);
    }
}
