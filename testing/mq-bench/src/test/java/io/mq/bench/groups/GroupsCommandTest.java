package io.mq.bench.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.bench.groups.DeliveringCluster.Work;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupsCommandTest {

    @Test
    void reportsShareAndCostPerNode() {
        assertThat(GroupsCommand.nodes(List.of(new Work(1000, 75, 2_000_000), new Work(0, 25, 0))))
                .containsEntry("n1_share", 0.75)
                .containsEntry("n1_cpu_us_per_message", 2.0)
                .containsEntry("n2_share", 0.25)
                .containsEntry("n2_cpu_us_per_message", 0.0);
    }
}
