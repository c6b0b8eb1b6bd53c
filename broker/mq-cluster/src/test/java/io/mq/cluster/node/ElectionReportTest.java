package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.ratis.ShardStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what operators are told during and after an election. */
class ElectionReportTest {

    private static ShardStatus status(Map<String, Long> matchIndexes) {
        return new ShardStatus(
                false, 2, Optional.empty(), Set.of("n1.a", "n2.a", "n3.a"), Set.of("n4.a"), true, null, matchIndexes);
    }

    @Test
    void recoveryIsMentionedOnlyWithoutAMajorityOfVoters() {
        assertThat(ReplicaMaintenance.whyNoLeader(status(Map.of()), List.of("n2.a", "n3.a")))
                .doesNotContain("recover");
        assertThat(ReplicaMaintenance.whyNoLeader(status(Map.of()), List.of("n2.a", "n4.a")))
                .contains("mq recover");
    }

    @Test
    void newLeaderHasHeardOnlyFromFollowersThatConfirmedAnEntry() {
        ShardStatus status = status(Map.of("n1.a", -1L, "n2.a", 40L));

        assertThat(status.voters()).filteredOn(status::hasHeardFrom).containsExactly("n2.a");
    }
}
