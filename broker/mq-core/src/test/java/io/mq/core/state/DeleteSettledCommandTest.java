package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.DeleteSettledCommand;
import io.mq.core.command.log.DeleteSettledCommand.Skip;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeleteSettledCommandTest {

    @Test
    void stopsAtAnOffsetThatTheProposerDidNotSee() throws IOException {
        StateFixture fixture = StateFixture.create();
        PartitionId partition = fixture.apply(
                        new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, StateFixture.NOW))
                .topic()
                .partition(0);
        fixture.applyAndReveal(
                new AppendCommand(partition, ShardDataFixture.batch(List.of("a", "b", "c"), StateFixture.NOW)));
        fixture.apply(new CommitOffsetCommand("late", partition, 1, "", StateFixture.NOW));

        assertThat(fixture.apply(new DeleteSettledCommand(partition, 3))).isEqualTo(1);
        assertThat(fixture.apply(new DeleteSettledCommand(partition, 3, List.of(new Skip("late", 2)))))
                .isEqualTo(1);
        assertThat(fixture.apply(new DeleteSettledCommand(partition, 3, List.of(new Skip("late", 1)))))
                .isEqualTo(3);
    }
}
