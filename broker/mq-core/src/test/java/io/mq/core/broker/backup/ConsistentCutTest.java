package io.mq.core.broker.backup;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.RaftJournalSource;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.checkpoint.PinnedCheckpoint;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.store.CutCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.log.Logs;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.Transactions;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the cut on one node with two shards. Time passes only when a test advances the clock. */
class ConsistentCutTest {

    private static final Duration LONG = Duration.ofMinutes(5);

    private final List<SimulatedRaftLog> logs = List.of(new SimulatedRaftLog(), new SimulatedRaftLog());
    private final List<Shard> shards = List.of(open(0), open(1));
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong nanosPerReading = new AtomicLong();
    private final Semaphore readings = new Semaphore(0);
    private final ConsistentCut cut = new ConsistentCut(new Shards(shards, true), () -> {
        readings.release();
        return nanos.addAndGet(nanosPerReading.get());
    });

    private Shard open(int number) {
        RaftJournalSource journals = new RaftJournalSource(
                new RaftJournalConfig(32 << 10, 8 << 10, 1 << 20, 4),
                JournalListener.NONE,
                checkpoint -> replica -> {
                    SimulatedRaftLog.Member member = logs.get(number).join(replica, checkpoint);
                    member.lead();
                    return member;
                },
                Thread::new);
        ShardData data = ShardDataFixture.open(new SimulatedDisk(), new InMemoryCheckpointStore(), journals)
                .data();
        data.journal().submit(new RaiseLevelCommand(FeatureLevels.NEWEST)).join();
        return new Shard(number, data, Leadership.ALONE);
    }

    @AfterEach
    void close() throws IOException {
        for (Shard shard : shards) {
            assertThat(shard.data().checkpointer().hasOpenSnapshots()).isFalse();
            shard.data().close();
        }
    }

    private CompletableFuture<Boolean> submitCut(int shard, long epoch) {
        return shards.get(shard).journal().submit(new CutCommand(epoch, LONG));
    }

    private CompletableFuture<Boolean> commandAfterCutInFirstShard() throws InterruptedException {
        var _ = submitCut(0, 1);
        CompletableFuture<Boolean> later = shards.get(0).journal().submit(new BarrierCommand());
        assertThat(readings.tryAcquire(20, 1, TimeUnit.MINUTES))
                .as("the shard waits")
                .isTrue();
        assertThat(later).isNotDone();
        return later;
    }

    @Test
    void nothingAfterTheCutIsAcknowledgedUntilEveryShardHasReachedIt() throws InterruptedException {
        CompletableFuture<Boolean> later = commandAfterCutInFirstShard();
        submitCut(1, 1).join();
        assertThat(later).succeedsWithin(LONG);
    }

    @Test
    void shardResumesIfAnotherNeverReachesTheCut() throws InterruptedException {
        CompletableFuture<Boolean> later = commandAfterCutInFirstShard();
        nanos.addAndGet(LONG.toNanos());
        assertThat(later).succeedsWithin(LONG);
    }

    @Test
    void slowCutIsDiscardedAndTheNextOneSucceeds() throws IOException {
        nanosPerReading.set(LONG.toNanos());
        assertThat(cut.take(1, LONG)).isEmpty();

        nanosPerReading.set(0);
        assertThat(cut.take(2, LONG).orElseThrow())
                .hasSize(2)
                .allSatisfy(checkpoint -> checkpoint.files().close());
    }

    @Test
    void cutThatOneShardLosesIsDiscarded() throws IOException {
        nanosPerReading.set(LONG.toNanos() / 50);
        logs.get(1).leaveInDoubt(false);
        assertThat(cut.take(1, LONG)).isEmpty();
    }

    @Test
    void cutOfAFormerLeaderIsDiscarded() throws IOException {
        CompletableFuture.allOf(submitCut(0, 2), submitCut(1, 2)).join();
        assertThat(cut.take(1, LONG)).isEmpty();
    }

    @Test
    void cutHasACrossShardTransactionInBothShardsOrInNeither() throws IOException {
        PartitionId log = new PartitionId(1, 0);
        shards.forEach(shard ->
                submit(shard.number(), new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH)));
        CompletableFuture<Void> committing = CompletableFuture.runAsync(() -> {
            for (int i = 1; i <= 100; i++) {
                TransactionHeader header = header(i, 1);
                submit(1, new PrepareCommand(header.forParticipants(0), 0, publishing("m", log)));
                submit(0, new TransactCommand(header, 0, publishing("m", log)));
                submit(1, new DecideCommand(header.id(), true, false, 0));
                submit(0, new ForgetTransactionCommand(header.id(), ForgetTransactionCommand.Scope.PARTICIPANTS));
            }
        });

        for (long epoch = 1; !committing.isDone(); epoch++) {
            List<PinnedCheckpoint> taken = cut.take(epoch, LONG).orElseThrow();
            taken.forEach(checkpoint -> checkpoint.files().close());
            StateImage coordinator = taken.get(0).state();
            StateImage participant = taken.get(1).state();
            long toCommit = participant.rows(Transactions.ROWS).keySet().stream()
                    .filter(coordinator.rows(Transactions.ROWS)::containsKey)
                    .count();
            assertThat(participant
                                    .rows(Logs.LOGS)
                                    .getOrDefault(log, LogState.NEW)
                                    .end()
                            + toCommit)
                    .isEqualTo(coordinator
                            .rows(Logs.LOGS)
                            .getOrDefault(log, LogState.NEW)
                            .end());
        }
        committing.join();
    }

    private void submit(int shard, Command<?> command) {
        shards.get(shard).journal().submit(command).join();
    }
}
