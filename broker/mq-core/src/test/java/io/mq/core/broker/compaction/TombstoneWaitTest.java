package io.mq.core.broker.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TombstoneWaitTest {

    @Test
    void replicaThatHoldsBackTombstonesForADayIsReported() throws IOException {
        try (CleanerFixture fixture = new CleanerFixture(new SimulatedDisk()).create(TopicConfig.DEFAULTS)) {
            fixture.publish(CleanerFixture.tombstone("a"), CleanerFixture.tombstone("b"));
            fixture.others = Optional.empty();
            fixture.compactAfter(CleanerFixture.DAY);
            assertThat(problemsAfterPlan(fixture)).doesNotContain("tombstones");

            fixture.node.passNanoTime(CleanerFixture.DAY);
            assertThat(problemsAfterPlan(fixture))
                    .contains("tombstones: topic 't', partition 0: a node does not answer");
            fixture.others = Optional.of(List.of(Map.of()));
            assertThat(problemsAfterPlan(fixture)).contains("another node has not compacted it");

            fixture.others = Optional.of(List.of(Map.of(fixture.partition(), 2L)));
            assertThat(problemsAfterPlan(fixture)).doesNotContain("tombstones");
        }
    }

    private static String problemsAfterPlan(CleanerFixture fixture) throws IOException {
        fixture.plan();
        return fixture.node.broker().status().health().problems().toString();
    }
}
