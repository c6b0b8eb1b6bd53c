package io.mq.core.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.kafka.CoordinatorEpoch;
import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.command.kafka.SetGroupIdCommand;
import io.mq.core.command.kafka.WriteMembershipCommand;
import io.mq.core.state.StateFixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StrandedCommandsTest {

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
