package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.group.DeleteFencedGroupCommand;
import io.mq.core.message.group.GroupSettings;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupFencesTest {

    @Test
    void delayedDeletionSparesALaterGroupOfTheSameNameEvenAfterARestart() throws IOException {
        ConfigureGroupCommand create =
                new ConfigureGroupCommand("s", Optional.empty(), GroupSettings.DEFAULTS.asQueue(), 0);
        DeleteFencedGroupCommand delete = new DeleteFencedGroupCommand("s", 0);
        StateFixture fixture = StateFixture.create();
        fixture.apply(create);
        assertThat(fixture.apply(delete)).isTrue();
        assertThat(fixture.apply(create)).isTrue();
        InMemoryCheckpointStore store = new InMemoryCheckpointStore();
        fixture.checkpoint(store);
        fixture.close();

        StateFixture restarted = StateFixture.restore(fixture.disk(), store.load());

        assertThat(restarted.apply(delete)).isFalse();
        assertThat(restarted.state().groups().settings("s")).isPresent();
    }
}
