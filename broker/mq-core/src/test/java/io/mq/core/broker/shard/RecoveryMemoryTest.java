package io.mq.core.broker.shard;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.backlog.Status;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.StateMachine;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.command.queue.SettleCommand;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.journal.CatchUpLimits;
import io.mq.core.journal.JournalConfig;
import io.mq.core.journal.JournalListener;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.part.StateListener;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the recovery of queue state that is too large for the heap. The tests build that state by nacking many messages
 * with long failure reasons. Version 0.3.0 could journal such commands, because it limited the stored reasons only per
 * partition and not in total.
 */
class RecoveryMemoryTest {
    private static final int GROUPS = 10;
    private static final int MESSAGES = 500;

    /** With this heap size, recovery accepts at most 1 MiB of queue state. */
    private static final long SMALL_HEAP = 4 << 20;

    private static final JournalConfig JOURNAL = new JournalConfig(4 << 20, 1 << 20, 1 << 20, 1 << 20, 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
    private final ShardDirectory directory = DataDirectory.open(disk, ShardDataFixture.ROOT, () -> "n1", Instant.EPOCH)
            .shard(0);
    private final ShardData.Platform platform = new ShardData.Platform(
            disk, Thread::new, Runnable::run, System::nanoTime, new Random(1), new Keyring(List.of(), new Random(1)));
    private Topic topic;

    private void settleAll(SettlementAction action, boolean isCheckpointed) throws IOException {
        try (ShardData shard = open(Long.MAX_VALUE)) {
            topic = submit(shard, new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH))
                    .topic();
            Admission all = new Admission(
                    0,
                    MESSAGES,
                    LongStream.range(0, MESSAGES)
                            .mapToObj(i -> new Arrival(i, 0, 1, 0, 0))
                            .toList());
            LeaseDemand want = new LeaseDemand(new Lease(1, 1, "w", 1_000), MESSAGES, 1 << 20, 0, true, false);
            for (int i = 0; i < GROUPS; i++) {
                QueueId queue = new QueueId("g" + i, topic.partition(0));
                submit(shard, new CommitOffsetCommand(queue.group(), queue.partition(), 0, "", Instant.EPOCH));
                submit(shard, new LeaseCommand(queue, 0, RetryPolicy.DEFAULTS, all, List.of(want)));
                submit(
                        shard,
                        new SettleCommand(
                                queue,
                                0,
                                RetryPolicy.DEFAULTS,
                                LongStream.range(0, MESSAGES)
                                        .mapToObj(offset -> new MessageSettlement(
                                                offset, 1, action, Optional.empty(), "x".repeat(200)))
                                        .toList()));
            }
            if (isCheckpointed) {
                shard.checkpoint();
            }
        }
    }

    private static <R> R submit(ShardData shard, Command<R> command) {
        return shard.journal().submit(command).join();
    }

    private ShardData open(long heapBytes) {
        return ShardData.open(
                new ShardDataConfig(JOURNAL, 64, 0, CatchUpLimits.NONE, 1),
                platform,
                directory,
                store,
                new FileJournalSource(JOURNAL, platform, directory.journal(), JournalListener.NONE),
                new RecoveryMemory(heapBytes),
                state -> StateListener.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oversizedStateFailsStartupAndLoadsWithRecommendedHeap(boolean isCheckpointed) throws IOException {
        settleAll(SettlementAction.NACK, isCheckpointed);

        StartupException refusal = catchThrowableOfType(StartupException.class, () -> open(SMALL_HEAP));

        assertThat(refusal.failure()).isEqualTo(StartupFailure.HEAP_TOO_SMALL);
        Matcher advice = Pattern.compile("-Xmx(\\d+)m").matcher(refusal.getMessage());
        assertThat(advice.find()).isTrue();
        try (ShardData shard = open(Long.parseLong(advice.group(1)) << 20)) {
            for (int i = 0; i < GROUPS; i++) {
                assertThat(shard.state()
                                .backlogs()
                                .find(new QueueId("g" + i, topic.partition(0)))
                                .orElseThrow()
                                .items()
                                .list(Status.DELAYED, 0, MESSAGES))
                        .hasSize(MESSAGES)
                        .allMatch(item -> item.attributes().reason().length() == 200);
            }
        }
    }

    @Test
    void applyingRaftEntriesFailsBeforeHeapIsExhausted() throws IOException {
        settleAll(SettlementAction.NACK, true);
        try (ShardData shard = open(Long.MAX_VALUE)) {
            StateMachine guarded = new RecoveryMemory(SMALL_HEAP).guard(shard.state());
            MessageSettlement nack = new MessageSettlement(0, 1, SettlementAction.NACK, Optional.empty(), "more");
            SettleCommand next =
                    new SettleCommand(new QueueId("g0", topic.partition(0)), 0, RetryPolicy.DEFAULTS, List.of(nack));

            assertThatThrownBy(() -> guarded.apply(Long.MAX_VALUE, next))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("-Xmx");
        }
    }

    @Test
    void longJournalOfSettledMessagesNeedsNoLargerHeap() throws IOException {
        settleAll(SettlementAction.ACK, false);

        try (ShardData shard = open(SMALL_HEAP)) {
            assertThat(shard.recovery().commands()).isGreaterThanOrEqualTo(3L * GROUPS);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void preparedTransactionsCountAgainstTheHeap(boolean isCheckpointed) throws IOException {
        try (ShardData shard = open(Long.MAX_VALUE)) {
            submit(shard, new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH));
            for (int i = 1; i <= 4; i++) {
                submit(shard, new PrepareCommand(header(i), 0, publishing("x".repeat(500_000), new PartitionId(1, 0))));
            }
            if (isCheckpointed) {
                shard.checkpoint();
            }
        }

        assertThat(catchThrowableOfType(StartupException.class, () -> open(SMALL_HEAP))
                        .failure())
                .isEqualTo(StartupFailure.HEAP_TOO_SMALL);
    }
}
