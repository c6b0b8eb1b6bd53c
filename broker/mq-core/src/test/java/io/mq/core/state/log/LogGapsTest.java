package io.mq.core.state.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogGapsTest {

    @Test
    void gapsAreDeletedWithTheirTopic() throws IOException {
        Topic topic = new Topic(1, "orders", 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH);
        LogGap deleted = new LogGap(topic.partition(0), 1, 2);
        LogGap kept = new LogGap(new PartitionId(2, 0), 1, 2);
        LogGaps gaps = new LogGaps();
        gaps.load(LogGaps.withGaps(StateImage.EMPTY, List.of(deleted, kept)));
        gaps.accept(deleted);

        gaps.removeTopic(topic);

        StateDelta.Builder changes = new StateDelta.Builder();
        gaps.takeChanges(changes);
        assertThat(changes.at(LogPosition.of(1)).tables())
                .containsOnlyKeys(LogGaps.LOST, LogGaps.ACCEPTED)
                .allSatisfy((table, delta) ->
                        assertThat(delta.removed()).singleElement().isEqualTo(deleted.place()));
    }
}
