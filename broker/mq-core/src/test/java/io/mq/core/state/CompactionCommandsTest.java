package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.log.AdvanceHorizonCommand;
import io.mq.core.command.log.AllowCompactionCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.queue.PurgeQueueCommand;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.compaction.CompactionState;
import io.mq.core.state.compaction.Compactions;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CompactionCommandsTest {

    private static final TopicConfig COMPACTED = TopicConfig.DEFAULTS
            .with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT)
            .with(TopicSetting.TOMBSTONE_RETENTION, Duration.ofMillis(100));
    private static final TopicConfig PLAIN =
            TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.DELETE);
    private static final TopicConfig TIERED = TopicConfig.DEFAULTS.withLocalRetention(Duration.ZERO);
    private static final PartitionId PARTITION = new PartitionId(1, 0);

    private StateFixture fixture;

    @BeforeEach
    void createState() throws IOException {
        fixture = StateFixture.create();
    }

    private void createWithMessages(TopicConfig config) {
        fixture.apply(new CreateTopicCommand("t", 1, config, 1 << 20, StateFixture.NOW));
        for (int i = 0; i < 10; i++) {
            fixture.applyAndReveal(new AppendCommand(PARTITION, RecordBatch.of(List.of(Records.record("k", "v")))));
        }
    }

    private static Command<?> alter(TopicConfig change) {
        return new AlterTopicCommand(1, 0, change);
    }

    private static Command<?> makeQueue() {
        return new ConfigureGroupCommand("g", Optional.empty(), GroupSettings.DEFAULTS.asQueue(), 0);
    }

    private static Command<?> commit() {
        return new CommitOffsetCommand("g", PARTITION, 0, "", StateFixture.NOW);
    }

    private static Command<?> createBacklog() {
        return new PurgeQueueCommand(new QueueId("g", PARTITION), 1, 0);
    }

    private void assertRefused(Command<?> command, String cause) {
        StateFixture.Content before = fixture.content();
        assertThatThrownBy(() -> fixture.apply(command))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining(cause);
        assertThat(fixture.content()).isEqualTo(before);
    }

    private long report(long cleanPoint, long now) {
        return fixture.apply(new AdvanceHorizonCommand(PARTITION, cleanPoint, now));
    }

    static Stream<TopicConfig> conflicts() {
        return Stream.of(
                TIERED,
                TopicConfig.DEFAULTS.with(TopicSetting.TTL, Duration.ofSeconds(1)),
                TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true),
                TopicConfig.DEFAULTS.with(TopicSetting.KEEP_UNSETTLED, true),
                TopicConfig.DEFAULTS.with(TopicSetting.DESTINATION, "topic://t"));
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void conflictingSettingIsRefusedWhicheverComesFirst(TopicConfig conflict) {
        assertRefused(
                new CreateTopicCommand("t", 1, COMPACTED.plus(conflict), 1 << 20, StateFixture.NOW),
                "cannot be compacted");
        createWithMessages(conflict);
        assertRefused(alter(COMPACTED), "cannot be compacted");
        fixture.apply(new CreateTopicCommand("u", 1, COMPACTED, 1 << 20, StateFixture.NOW));
        assertRefused(new AlterTopicCommand(2, 0, conflict), "cannot be compacted");
    }

    @Test
    void deadLetterTopicCannotBeCompacted() {
        assertRefused(new CreateTopicCommand("t.dlq", 1, COMPACTED, 1 << 20, StateFixture.NOW), "dead-letter topic");
    }

    @Test
    void queueGroupPreventsCompaction() {
        createWithMessages(PLAIN);
        fixture.apply(makeQueue());
        fixture.apply(commit());
        assertRefused(alter(COMPACTED), "queue group 'g'");
    }

    @Test
    void queueGroupCannotStartOnCompactedTopic() {
        createWithMessages(COMPACTED);
        fixture.apply(makeQueue());
        assertRefused(commit(), "log group");
        assertRefused(
                new SeekCommand("g", StateFixture.NOW, List.of(new SeekCommand.Target(PARTITION, 0))), "log group");
    }

    @Test
    void logGroupOfCompactedTopicCannotBecomeQueueGroup() {
        createWithMessages(COMPACTED);
        fixture.apply(commit());
        assertRefused(makeQueue(), "log group");
    }

    @Test
    void refusalsOutlastTheSettingOncePartitionWasCompacted() {
        createWithMessages(COMPACTED);
        fixture.apply(new AllowCompactionCommand(PARTITION, 5));
        fixture.apply(alter(PLAIN));
        fixture.apply(makeQueue());
        assertRefused(commit(), "was compacted");
        assertRefused(alter(TIERED), "was compacted");
        assertRefused(
                new AddTieredSegmentCommand(new TieredSegment(PARTITION, 0, 10, 100, 1, 2, false, 3)), "was compacted");
    }

    /** A shard other than the catalog does not know that the group is a queue group. */
    @Test
    void backlogAndCompactionExcludeEachOther() {
        createWithMessages(COMPACTED);
        fixture.apply(commit());
        fixture.apply(createBacklog());
        assertRefused(new AllowCompactionCommand(PARTITION, 5), "queue group 'g'");

        fixture.apply(new DeleteGroupCommand("g"));
        fixture.apply(commit());
        fixture.apply(new AllowCompactionCommand(PARTITION, 5));
        assertRefused(createBacklog(), "log group");
    }

    @Test
    void tieredSegmentsPreventCompaction() throws IOException {
        createWithMessages(TIERED);
        fixture.state().logs().startSegment(PARTITION);
        fixture.apply(new AddTieredSegmentCommand(new TieredSegment(PARTITION, 0, 10, 100, 1, 2, false, 3)));
        fixture.apply(alter(TopicConfig.DEFAULTS.withLocalRetention(TopicConfig.FOREVER)));
        assertRefused(alter(COMPACTED), "tiered segments");
    }

    @Test
    void limitClosesActiveSegmentAndNeverFalls() {
        createWithMessages(COMPACTED);
        assertThat(fixture.apply(new AllowCompactionCommand(PARTITION, 99))).isEqualTo(10);
        assertThat(fixture.apply(new AllowCompactionCommand(PARTITION, 5))).isEqualTo(10);
        assertThat(fixture.state().logs().require(PARTITION).state().activeBase())
                .isEqualTo(10);
    }

    @Test
    void limitIsIgnoredAfterCompactionWasSwitchedOff() {
        createWithMessages(PLAIN);
        assertThat(fixture.apply(new AllowCompactionCommand(PARTITION, 5))).isZero();
        assertThat(fixture.state().compactions().all()).isEmpty();
    }

    @Test
    void horizonAdvancesOnlyToOffsetsThatWereCleanForTheWholeRetention() {
        createWithMessages(COMPACTED);
        fixture.apply(new AllowCompactionCommand(PARTITION, 8));
        assertThat(report(4, 1000)).isZero();
        assertThat(report(6, 1099)).isZero();
        assertThat(report(99, 1100)).isEqualTo(4);
        assertThat(report(5, 1150)).as("a replica has fallen back").isEqualTo(4);
        assertThat(report(99, 1200)).isEqualTo(5);
        assertThat(report(99, 1300)).as("the limit").isEqualTo(8);
        assertThat(report(0, 9999)).isEqualTo(8);
    }

    @Test
    void waitThatBeganByWrongClockEnds() {
        createWithMessages(COMPACTED);
        fixture.apply(new AllowCompactionCommand(PARTITION, 8));
        report(8, 1L << 50);
        assertThat(report(8, 1000)).isZero();
        assertThat(report(8, 1100)).isEqualTo(8);
    }

    @Test
    void waitSurvivesRestart() throws IOException {
        createWithMessages(COMPACTED);
        fixture.apply(new AllowCompactionCommand(PARTITION, 8));
        report(8, 1000);
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        fixture.checkpoint(store);
        fixture.close();
        fixture = StateFixture.restore(fixture.disk(), store.load());
        assertThat(report(8, 1100)).isEqualTo(8);
    }

    @Test
    void offsetsThatRecoveryHasLostAreNotReleased() throws IOException {
        createWithMessages(COMPACTED);
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        fixture.checkpoint(store);
        fixture.close();
        StateImage image = store.load().with(Compactions.TABLE, Map.of(PARTITION, new CompactionState(50, 30, 40, 7)));
        fixture = StateFixture.restore(fixture.disk(), image);
        assertThat(fixture.state().compactions().find(PARTITION)).contains(new CompactionState(10, 10, 10, 7));
    }
}
