package io.mq.core.state;

import static io.mq.core.state.StateFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.command.Command;
import io.mq.core.command.group.AssignPartitionCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.command.group.SeekCommand.Target;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand.Created;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.part.StateListener;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardStateTest {

    private static final TopicConfig WEEK = new TopicConfig(
            Optional.of(Duration.ofDays(7)), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());

    private StateFixture fixture;
    private ShardState state;

    @BeforeEach
    void createState() throws IOException {
        fixture = StateFixture.create();
        state = fixture.state();
    }

    private Created create(String name, int partitions, TopicConfig config) {
        return fixture.applyAndReveal(new CreateTopicCommand(name, partitions, config, 4096, NOW));
    }

    private Topic create(String name) {
        return create(name, 2, TopicConfig.DEFAULTS).topic();
    }

    private static AppendCommand append(PartitionId partition, String payload) {
        RecordBatch batch = RecordBatch.of(List.of(Records.record(payload)));
        batch.stampAppendTime(NOW.toEpochMilli());
        return new AppendCommand(partition, batch);
    }

    private static CommitOffsetCommand commit(PartitionId partition, long offset) {
        return new CommitOffsetCommand("g", partition, offset, "at " + offset, NOW);
    }

    private BrokerException refusal(Command<?> command) {
        return catchThrowableOfType(BrokerException.class, () -> fixture.apply(command));
    }

    private void assertNothingChanged() {
        assertThat(state.takeDelta(fixture.position()).orElseThrow().isEmpty())
                .as("whether nothing changed since the last checkpoint")
                .isTrue();
    }

    @Test
    void topicsGetAscendingIds() {
        assertThat(create("a").id()).isEqualTo(1);
        assertThat(create("b").id()).isEqualTo(2);
        assertThat(state.catalog().topics()).extracting(Topic::name).containsExactly("a", "b");
        assertThat(state.catalog().partitions()).isEqualTo(4);
    }

    @Test
    void createTopicIsIdempotent() {
        Created first = create("a", 2, WEEK);
        Created again = create("a", 2, WEEK);
        assertThat(first.isNew()).isTrue();
        assertThat(again.isNew()).isFalse();
        assertThat(again.topic()).isEqualTo(first.topic());
    }

    @Test
    void rejectsCreatingAnExistingTopicWithDifferentSettings() {
        create("a", 2, WEEK);
        state.takeDelta(fixture.position());
        BrokerException otherPartitions = refusal(new CreateTopicCommand("a", 3, WEEK, 4096, NOW));
        assertThat(otherPartitions.reason()).isEqualTo(Reason.TOPIC_EXISTS);
        assertThat(otherPartitions).hasMessageContaining("topic 'a' exists with 2 partitions");
        assertThat(refusal(new CreateTopicCommand("a", 2, TopicConfig.DEFAULTS, 4096, NOW))
                        .reason())
                .isEqualTo(Reason.TOPIC_EXISTS);
        assertNothingChanged();
    }

    @Test
    void alterTopicAddsPartitionsAndKeepsUnspecifiedSettings() {
        Topic topic = create("a", 2, WEEK).topic();
        TopicConfig change =
                new TopicConfig(Optional.empty(), OptionalLong.of(1000), OptionalInt.empty(), Optional.empty());
        Topic altered = fixture.applyAndReveal(new AlterTopicCommand(topic.id(), 4, change));
        assertThat(altered.partitions()).isEqualTo(4);
        assertThat(altered.config()).isEqualTo(WEEK.with(change));
        fixture.applyAndReveal(append(altered.partition(3), "x"));
        assertThat(state.catalog().find("a")).contains(altered);
        Topic unchanged = fixture.applyAndReveal(new AlterTopicCommand(topic.id(), 0, TopicConfig.DEFAULTS));
        assertThat(unchanged).isEqualTo(altered);
    }

    @Test
    void partitionsAreNeverReduced() {
        Topic topic = create("a");
        state.takeDelta(fixture.position());
        BrokerException refusal = refusal(new AlterTopicCommand(topic.id(), 1, TopicConfig.DEFAULTS));
        assertThat(refusal.reason()).isEqualTo(Reason.INVALID_FIELD);
        assertThat(refusal.metadata()).containsEntry("field", "partitions");
        assertNothingChanged();
    }

    @Test
    void recreatedTopicIsEmptyAndIdsAreNeverReused() throws IOException {
        Topic first = create("a");
        fixture.applyAndReveal(append(first.partition(0), "old"));
        fixture.applyAndReveal(commit(first.partition(0), 1));
        assertThat(fixture.applyAndReveal(new DeleteTopicCommand(first.id()))).isEqualTo(first);
        Topic second = create("a");
        assertThat(second.id()).isGreaterThan(first.id());
        assertThat(state.logs().find(second.partition(0)).map(SegmentLog::end)).contains(0L);
        assertThat(state.offsets().contains("g")).isFalse();
        StateDelta delta = state.takeDelta(fixture.position()).orElseThrow();
        StateFixture restored =
                StateFixture.restore(new SimulatedDisk(), new StateImage(fixture.position(), delta.nextTopicId()));
        assertThat(restored.applyAndReveal(new CreateTopicCommand("b", 1, WEEK, 4096, NOW))
                        .topic()
                        .id())
                .isGreaterThan(second.id());
    }

    @Test
    void rejectsCommandsForADeletedTopic() {
        Topic topic = create("a");
        fixture.applyAndReveal(new DeleteTopicCommand(topic.id()));
        state.takeDelta(fixture.position());
        List<Command<?>> late = List.of(
                append(topic.partition(0), "x"),
                commit(topic.partition(0), 0),
                new AlterTopicCommand(topic.id(), 5, TopicConfig.DEFAULTS),
                new DeleteTopicCommand(topic.id()),
                new AdvanceLogStartCommand(topic.partition(0), 0));
        assertThat(late)
                .allSatisfy(command -> assertThat(refusal(command).reason()).isEqualTo(Reason.TOPIC_NOT_FOUND));
        assertNothingChanged();
    }

    @Test
    void appendReturnsItsOffsetAndBecomesVisibleAfterFlush() {
        Topic topic = create("a");
        assertThat(fixture.apply(append(topic.partition(0), "x")).baseOffset()).isZero();
        assertThat(fixture.apply(append(topic.partition(0), "y")).baseOffset()).isEqualTo(1);
        SegmentLog log = state.logs().find(topic.partition(0)).orElseThrow();
        assertThat(log.end()).isZero();
        state.reveal();
        assertThat(log.end()).isEqualTo(2);
    }

    private static CommitOffsetCommand commitInGeneration(PartitionId partition, long offset, long generation) {
        return new CommitOffsetCommand("g", partition, offset, "", NOW, OptionalLong.of(generation));
    }

    private PartitionId partitionWithMessages(int count) {
        PartitionId partition = create("a").partition(0);
        for (int i = 0; i < count; i++) {
            fixture.applyAndReveal(append(partition, "m" + i));
        }
        return partition;
    }

    /**
     * The state machine itself must fence the former owner, because two nodes may both act as the group's coordinator.
     */
    @Test
    void commitFromThePreviousOwnerIsFenced() {
        PartitionId partition = partitionWithMessages(5);
        long first = fixture.apply(new AssignPartitionCommand("g", partition, 0));
        assertThat(fixture.apply(commitInGeneration(partition, 1, first))).isEqualTo(new Committed(1));
        long second = fixture.apply(new AssignPartitionCommand("g", partition, 0));
        assertThat(second).isEqualTo(first + 1);
        assertThat(refusal(commitInGeneration(partition, 3, first)).reason()).isEqualTo(Reason.COMMIT_FENCED);
        assertThat(fixture.apply(commitInGeneration(partition, 2, second))).isEqualTo(new Committed(2));
    }

    @Test
    void seekFencesCommitsFromTheEarlierGeneration() {
        PartitionId partition = partitionWithMessages(5);
        long generation = fixture.apply(new AssignPartitionCommand("g", partition, 0));
        fixture.apply(commitInGeneration(partition, 4, generation));
        fixture.apply(new SeekCommand("g", NOW, List.of(new Target(partition, 1))));
        assertThat(refusal(commitInGeneration(partition, 5, generation)).reason())
                .isEqualTo(Reason.COMMIT_FENCED);
        assertThat(state.offsets().find("g", partition))
                .map(GroupOffset::offset)
                .hasValue(1L);
    }

    /**
     * Until a cluster upgrade is finished, a group coordinator counts generations only in memory. The first generation
     * stored after the upgrade must be higher than that count.
     */
    @Test
    void storedGenerationsContinueAfterInMemoryGenerations() {
        PartitionId partition = partitionWithMessages(1);
        assertThat(fixture.apply(commitInGeneration(partition, 1, 7))).isEqualTo(new Committed(1));
        assertThat(fixture.apply(new AssignPartitionCommand("g", partition, 7))).isEqualTo(8);
        assertThat(fixture.apply(new AssignPartitionCommand("g", partition, 0))).isEqualTo(9);
    }

    @Test
    void deletingAGroupResetsItsGenerations() {
        PartitionId partition = partitionWithMessages(1);
        fixture.apply(new AssignPartitionCommand("g", partition, 0));
        assertThat(fixture.apply(new DeleteGroupCommand("g"))).isTrue();
        assertThat(fixture.apply(new AssignPartitionCommand("g", partition, 0))).isEqualTo(1);
        assertThat(state.offsets().find("g", partition))
                .map(GroupOffset::isCommitted)
                .hasValue(false);
    }

    @Test
    void committedOffsetNeverGoesBack() {
        Topic topic = create("a");
        for (int i = 0; i < 5; i++) {
            fixture.applyAndReveal(append(topic.partition(0), "x"));
        }
        assertThat(fixture.apply(commit(topic.partition(0), 3))).isEqualTo(new Committed(3));
        assertThat(fixture.apply(commit(topic.partition(0), 2))).isEqualTo(new Committed(3));
        assertThat(fixture.apply(commit(topic.partition(0), 3))).isEqualTo(new Committed(3));
        assertThat(state.offsets().find("g", topic.partition(0)))
                .hasValueSatisfying(offset -> assertThat(offset.metadata()).isEqualTo("at 3"));
        assertThat(fixture.apply(commit(topic.partition(0), 5))).isEqualTo(new Committed(5));
    }

    @Test
    void outOfRangeCommitIsRejectedWithTheValidRange() {
        Topic topic = create("a");
        fixture.applyAndReveal(append(topic.partition(0), "x"));
        state.takeDelta(fixture.position());
        BrokerException refusal = refusal(commit(topic.partition(0), 2));
        assertThat(refusal.reason()).isEqualTo(Reason.OFFSET_OUT_OF_RANGE);
        assertThat(refusal.metadata()).containsEntry("start", "0").containsEntry("end", "1");
        assertThat(refusal(commit(topic.partition(0), -1)).reason()).isEqualTo(Reason.OFFSET_OUT_OF_RANGE);
        assertNothingChanged();
    }

    @Test
    void deletedGroupLosesItsOffsetsAndMayCommitAgain() {
        Topic topic = create("a");
        fixture.applyAndReveal(append(topic.partition(0), "x"));
        fixture.apply(commit(topic.partition(0), 1));
        assertThat(fixture.apply(new DeleteGroupCommand("g"))).isTrue();
        assertThat(fixture.apply(new DeleteGroupCommand("g"))).isFalse();
        assertThat(state.offsets().groups()).isEmpty();
        assertThat(fixture.apply(commit(topic.partition(0), 0))).isEqualTo(new Committed(0));
        assertThat(state.offsets().of("g")).hasSize(1);
    }

    @Test
    void logStartNeverDecreasesOrPassesTheEnd() {
        Topic topic = create("a");
        for (int i = 0; i < 5; i++) {
            fixture.applyAndReveal(append(topic.partition(0), "x"));
        }
        assertThat(fixture.apply(new AdvanceLogStartCommand(topic.partition(0), 3))
                        .logStart())
                .isEqualTo(3);
        assertThat(fixture.apply(new AdvanceLogStartCommand(topic.partition(0), 1))
                        .logStart())
                .isEqualTo(3);
        assertThat(fixture.apply(new AdvanceLogStartCommand(topic.partition(0), 99))
                        .logStart())
                .isEqualTo(5);
    }

    @Test
    void fullDiskBlocksFlushesAndCheckpointsUntilSpaceIsFreed() {
        Topic topic = create("a");
        fixture.disk().setCapacity(0);
        fixture.apply(append(topic.partition(0), "x"));
        assertThat(state.reveal()).isFalse();
        assertThat(state.isStalled()).isTrue();
        assertThat(state.takeDelta(fixture.position())).isEmpty();
        fixture.disk().setCapacity(Long.MAX_VALUE);
        assertThat(state.reveal()).isTrue();
        assertThat(state.isStalled()).isFalse();
        assertThat(state.takeDelta(fixture.position())).isPresent();
    }

    @Test
    void deletionOfAStalledTopicEndsTheStall() {
        Topic topic = create("a");
        fixture.disk().setCapacity(0);
        fixture.apply(append(topic.partition(0), "x"));
        state.reveal();
        fixture.apply(new DeleteTopicCommand(topic.id()));
        assertThat(state.reveal()).isTrue();
        assertThat(state.isStalled()).isFalse();
    }

    private static SeekCommand seek(Target... targets) {
        return new SeekCommand("g", NOW, List.of(targets));
    }

    @Test
    void seekMovesInBothDirectionsAndClearsOffsetMetadata() {
        Topic topic = create("a");
        for (int i = 0; i < 5; i++) {
            fixture.apply(append(topic.partition(0), "m" + i));
        }
        fixture.apply(commit(topic.partition(0), 4));
        assertThat(fixture.apply(seek(new Target(topic.partition(0), 1), new Target(topic.partition(1), 0))))
                .containsExactly(new Sought(0, OptionalLong.of(4), 1), new Sought(1, OptionalLong.empty(), 0));
        assertThat(fixture.apply(seek(new Target(topic.partition(0), 5))))
                .containsExactly(new Sought(0, OptionalLong.of(1), 5));
        assertThat(state.offsets().find("g", topic.partition(0)).orElseThrow().metadata())
                .isEmpty();
        assertThat(fixture.apply(commit(topic.partition(0), 2)).offset()).isEqualTo(5);
    }

    @Test
    void seekOutOfRangeInOnePartitionChangesNoPartition() {
        Topic topic = create("a");
        fixture.apply(append(topic.partition(0), "m"));
        state.reveal();
        state.takeDelta(fixture.position());
        BrokerException refusal = refusal(seek(new Target(topic.partition(0), 1), new Target(topic.partition(1), 1)));
        assertThat(refusal.reason()).isEqualTo(Reason.OFFSET_OUT_OF_RANGE);
        assertThat(refusal(seek(new Target(topic.partition(0), 0), new Target(new PartitionId(99, 0), 0)))
                        .reason())
                .isEqualTo(Reason.TOPIC_NOT_FOUND);
        assertThat(state.offsets().contains("g")).isFalse();
        assertNothingChanged();
    }

    @Test
    void listenerIsNotifiedWhenChangesBecomeVisible() {
        List<String> reported = new ArrayList<>();
        state.setListener(new StateListener() {
            @Override
            public void advanced(PartitionId partition, long end) {
                reported.add("advanced %d to %d".formatted(partition.partition(), end));
            }

            @Override
            public void topicChanged(Topic topic) {
                reported.add("changed " + topic.name() + topic.partitions());
            }

            @Override
            public void topicDeleted(Topic topic) {
                reported.add("deleted " + topic.name());
            }

            @Override
            public void groupMoved(String group, PartitionId partition, long offset) {
                reported.add("moved " + group + partition.partition() + " to " + offset);
            }

            @Override
            public void startAdvanced(SegmentLog log) {
                reported.add("start " + log.start());
            }
        });
        Topic topic = create("a");
        create("a");
        fixture.apply(append(topic.partition(1), "x"));
        fixture.apply(append(topic.partition(1), "y"));
        assertThat(reported).containsExactly("changed a2");
        state.reveal();
        fixture.applyAndReveal(new AlterTopicCommand(topic.id(), 3, TopicConfig.DEFAULTS));
        fixture.applyAndReveal(new AdvanceLogStartCommand(topic.partition(1), 1));
        fixture.apply(new SeekCommand("g", NOW, List.of(new Target(topic.partition(1), 1))));
        fixture.applyAndReveal(new DeleteTopicCommand(topic.id()));
        assertThat(reported)
                .containsExactly(
                        "changed a2", "advanced 1 to 2", "changed a3", "start 1", "moved g1 to 1", "deleted a");
    }
}
