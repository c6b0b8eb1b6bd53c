package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Seeds;
import io.mq.core.broker.shard.RaftJournalSource;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.checkpoint.RaftSnapshotTransfer;
import io.mq.core.command.Command;
import io.mq.core.command.CommandType;
import io.mq.core.command.CommandVariant;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.journal.JournalConfig;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.RaftLog;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.state.AppliedChecksum;
import io.mq.core.state.StateTables;
import io.mq.core.state.log.LogGaps;
import io.mq.core.state.store.RetentionHoldState;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that everything the APIs accept passes unchanged through the journal, Derby, a restart and a snapshot. */
@Tag("slow")
class LargestCommandsTest {

    private static final JournalConfig JOURNAL = new JournalConfig(9 << 20, 1 << 20, 9 << 20, 32 << 10, 0);

    @TempDir
    private Path directory;

    @Test
    void everyTypeOfCommandIsCovered() {
        Set<String> missing = CommandVariant.allNames().collect(Collectors.toCollection(TreeSet::new));
        // No caller submits this type. The journal writes it for a large append.
        missing.remove(CommandType.PLACED_APPEND.name());
        LargestCommands.of(new Random(1)).forEach(command -> missing.remove(CommandVariant.nameOf(command)));

        assertThat(missing).as("types without an example in LargestCommands").isEmpty();
    }

    @Test
    void largestCommandsSurviveJournalCheckpointRestartAndSnapshot() {
        Seeds.forEach(2, random -> {
            Path derby = Files.createTempDirectory(directory, "checkpoint");
            SimulatedDisk disk = new SimulatedDisk();
            SimulatedDisk beforeCheckpoint;
            try (ShardDataFixture node = open(disk, DerbyCheckpointStore.open(derby))) {
                for (Command<?> command : LargestCommands.of(random)) {
                    assertThat(node.data().journal().submit(command))
                            .as("%s", command.type())
                            .succeedsWithin(Duration.ofMinutes(1));
                }
                beforeCheckpoint = disk.afterPowerCut(Survival.NOTHING, random);
                assertThat(node.data().checkpoint()).isTrue();
            }

            CheckpointStore store = DerbyCheckpointStore.open(derby);
            try (ShardDataFixture restarted = open(disk, store)) {
                StateImage saved = store.load();
                // Only a recovery, a restore or a Raft log adds rows to these tables.
                assertThat(StateTables.ALL)
                        .filteredOn(table -> saved.rows(table).isEmpty())
                        .containsExactlyInAnyOrder(
                                LogGaps.LOST, LogGaps.ACCEPTED, RetentionHoldState.TABLE, AppliedChecksum.TABLE);
                assertSame("a snapshot", fetchSnapshot(restarted, random), saved);

                try (ShardDataFixture replayed = open(beforeCheckpoint, new InMemoryCheckpointStore())) {
                    assertSame("a replay of the journal", fetchSnapshot(replayed, random), saved);
                }
            }
        });
    }

    private static ShardDataFixture open(SimulatedDisk disk, CheckpointStore store) {
        return ShardDataFixture.open(disk, 0, store, JOURNAL, 64, LargestCommands.KEYRING);
    }

    /** Returns the checkpoint of a new replica that has installed the node's snapshot. */
    private static StateImage fetchSnapshot(ShardDataFixture node, Random random) throws IOException {
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        AtomicReference<RaftLog.Replica> replica = new AtomicReference<>();
        RaftJournalSource journals = new RaftJournalSource(
                new RaftJournalConfig(32 << 10, 8 << 10, 1 << 20, 4),
                JournalListener.NONE,
                applied -> opened -> {
                    replica.set(opened);
                    return new SimulatedRaftLog().join(opened, applied);
                },
                Thread::new);
        try (ShardDataFixture receiver = ShardDataFixture.open(new SimulatedDisk(), store, journals);
                OutgoingSnapshot sent = node.data().checkpointer().openSnapshot()) {
            receiver.data().install(RaftSnapshotTransfer.fetch(sent, receiver.directory(), random), replica.get());
            assertThat(List.of(LargestCommands.LARGEST_APPENDED, LargestCommands.LARGEST_SCHEDULED))
                    .allMatch(log ->
                            ShardDataFixture.payloads(receiver.log(log)).contains(LargestCommands.LARGEST_PAYLOAD));
        }
        return store.load();
    }

    /** Prints only the start of the rows, which can be megabytes long. */
    private static void assertSame(String stage, StateImage found, StateImage expected) {
        assertThat(StateTables.ALL.stream()
                        .filter(table -> !found.rows(table).equals(expected.rows(table)))
                        .map(table -> "%s: expected %.2000s, found %.2000s"
                                .formatted(table, expected.rows(table), found.rows(table))))
                .as("tables that differ between Derby and %s", stage)
                .isEmpty();
    }
}
