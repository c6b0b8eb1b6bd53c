package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.command.queue.RedriveCommand;
import io.mq.core.command.queue.SettleCommand;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.transaction.TransactionParts.Ack;
import io.mq.core.command.transaction.TransactionParts.AckPart;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.queue.Backlogs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica or a replay must reach the same state as the release that wrote the commands. */
class QueueRulesByLevelTest {
    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
    private StateFixture fixture;
    private QueueId queue;

    /** Leases one message, and restarts, because a backlog does not store its level. */
    private void leaseAt(int level) throws IOException {
        fixture = StateFixture.create();
        fixture.apply(new RaiseLevelCommand(level));
        PartitionId partition = fixture.apply(
                        new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, StateFixture.NOW))
                .topic()
                .partition(0);
        queue = new QueueId("g", partition);
        fixture.applyAndReveal(new AppendCommand(partition, ShardDataFixture.batch(List.of("a"), StateFixture.NOW)));
        fixture.apply(new CommitOffsetCommand("g", partition, 0, "", StateFixture.NOW));
        Admission admission = new Admission(0, 1, List.of(new Arrival(0, 0, 1, 0, 0)));
        LeaseDemand demand = new LeaseDemand(new Lease(1, 1, "w", 1000), 1, 100, 0, true, true);
        fixture.apply(new LeaseCommand(queue, 0, RetryPolicy.DEFAULTS, admission, List.of(demand)));
        restart();
    }

    private void restart() throws IOException {
        fixture.checkpoint(store);
        fixture.close();
        fixture = StateFixture.restore(fixture.disk(), store.load());
    }

    private void settle(SettlementAction action, String reason) {
        MessageSettlement settlement = new MessageSettlement(0, 1, action, Optional.empty(), reason);
        fixture.apply(new SettleCommand(queue, 0, RetryPolicy.DEFAULTS, List.of(settlement)));
    }

    private Optional<Item> message() {
        return fixture.state().backlogs().find(queue).orElseThrow().items().find(0);
    }

    private boolean survivesRetention() {
        fixture.apply(new AdvanceLogStartCommand(queue.partition(), 1));
        return message().isPresent();
    }

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void appendChangesTheStoredBacklogFromLevel10(int level, boolean isUnchanged) throws IOException {
        leaseAt(level);
        var before = Map.copyOf(store.load().rows(Backlogs.PAGES));

        fixture.apply(new AppendCommand(queue.partition(), ShardDataFixture.batch(List.of("b"), StateFixture.NOW)));
        restart();

        assertThat(store.load().rows(Backlogs.PAGES).equals(before)).isEqualTo(isUnchanged);
    }

    @Test
    void leaseOfAnAssumedBatchIsReplayedAfterACheckpointBetweenItAndTheAppend() throws IOException {
        leaseAt(10);
        RecordBatch batch = ShardDataFixture.batch(List.of("b"), StateFixture.NOW);
        LeaseCommand lease = QueueCommandMix.leaseAssuming(queue, 1, batch);
        settle(SettlementAction.ACK, "");
        restart();
        fixture.apply(new AppendCommand(queue.partition(), batch));
        fixture.checkpoint(store);
        var granted = fixture.apply(lease);

        fixture.close();
        fixture = StateFixture.restore(fixture.disk(), store.load());

        assertThat(lease.requiredLevel()).isEqualTo(10);
        assertThat(granted.get(0)).hasSize(1);
        assertThat(fixture.applyAndDescribe(StateFixture.journaled(lease))).isEqualTo(granted.toString());
    }

    @ParameterizedTest
    @CsvSource({"8, false", "9, true"})
    void redrivenMessageSurvivesRetentionFromLevel9(int level, boolean survives) throws IOException {
        leaseAt(level);
        settle(SettlementAction.PARK, "");

        fixture.apply(new RedriveCommand(queue, 1000, RedriveCommand.Step.START, Optional.empty(), 1000, 1));

        assertThat(message().orElseThrow().status()).isEqualTo(Status.READY);
        assertThat(survivesRetention()).isEqualTo(survives);
    }

    @ParameterizedTest
    @CsvSource({"8, 2", "9, 1"})
    void rollbackOfAnExpiredLeaseUsesNoSecondAttemptFromLevel9(int level, int attempts) throws IOException {
        leaseAt(level);
        fixture.apply(new LeaseCommand(queue, 2000, RetryPolicy.DEFAULTS, Admission.NONE, List.of()));
        restart();
        AckPart acks = new AckPart(queue, RetryPolicy.DEFAULTS, List.of(new Ack(0, 1), new Ack(0, 1)));

        fixture.state().backlogs().prepare(acks, 2000);
        fixture.state().backlogs().rollBack(acks, 2000);

        assertThat(message().orElseThrow().attempts()).isEqualTo(attempts);
    }

    @ParameterizedTest
    @CsvSource({"8, damaged on disk, false", "9, '', true"})
    void freedMessageForgetsItsDamageFromLevel9(int level, String reason, boolean survives) throws IOException {
        leaseAt(level);
        settle(SettlementAction.PARK, Item.DAMAGED_REASON);

        settle(SettlementAction.FREE, "");

        assertThat(message().orElseThrow().attributes().reason()).isEqualTo(reason);
        assertThat(survivesRetention()).isEqualTo(survives);
    }
}
