package io.mq.core.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.SeekCommand.Mode;
import io.mq.core.command.group.SeekCommand.Target;
import io.mq.core.command.kafka.CoordinatorEpoch;
import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.command.kafka.SetGroupIdCommand;
import io.mq.core.command.kafka.WriteMembershipCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateFixture;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StrandedCommandsTest {
    private static final PartitionId LOG = new PartitionId(1, 0);

    /** Applies a seek to offset 10 of a log with the given end, for a group without an offset, and returns the group's offset. */
    private static long offsetAfterSeek(Mode mode, int end) throws IOException {
        ShardState state = StateFixture.create().state();
        state.apply(1, new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 1 << 16, Instant.EPOCH));
        state.apply(2, new AppendCommand(LOG, RecordBatch.of(Collections.nCopies(end, Records.record("job")))));
        LogState stored = state.logs().require(LOG).state();
        var repaired =
                new LogRepair.Result(stored, stored, List.of(), Map.of(), List.of(), 0, 0, new Range(end, end), 0);

        new StrandedCommands(state, Map.of(LOG, repaired))
                .rules(message -> {})
                .accept(new SeekCommand("g", Instant.EPOCH, List.of(new Target(LOG, 10)), mode));

        return state.offsets().find("g", LOG).orElseThrow().offset();
    }

    @ParameterizedTest
    @EnumSource(names = {"MOVE", "SKIP", "SKIP_AND_REPLAY"})
    void seekSkipsNoMessageThatMayHaveBeenPublishedAfterIt(Mode mode) throws IOException {
        assertThat(offsetAfterSeek(mode, 10)).isEqualTo(10);
        assertThat(offsetAfterSeek(mode, 7)).isEqualTo(7);
    }

    @Test
    void replaySkipsNothingAlthoughTheOffsetOfTheGroupIsLost() throws IOException {
        assertThat(offsetAfterSeek(Mode.REPLAY, 10)).isZero();
    }

    @Test
    void deposedKafkaCoordinatorStaysFencedAlthoughMembershipIsDropped() throws IOException {
        StateFixture fixture = StateFixture.create();
        fixture.state().apply(1, new RaiseLevelCommand(FeatureLevels.NEWEST));
        CommandCases rules = new StrandedCommands(fixture.state(), Map.of()).rules(message -> {});
        CoordinatorEpoch deposed = new CoordinatorEpoch(1, 1);
        MembershipRecord member = new MembershipRecord("g", 0, ByteBuffer.allocate(1));

        rules.accept(new SetGroupIdCommand(deposed, "a_3A", Optional.of("a:")));
        rules.accept(new WriteMembershipCommand(new CoordinatorEpoch(1, 2), List.of(member)));
        rules.accept(new SetGroupIdCommand(deposed, "a_3A", Optional.empty()));

        assertThat(fixture.state().kafkaGroups().ids()).containsEntry("a_3A", "a:");
        assertThat(fixture.state().kafkaGroups().records()).isEmpty();
    }
}
