package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cluster.ratis.ShardStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RaftTrafficCheckTest {

    private final AtomicLong nanos = new AtomicLong();
    private final RaftTrafficCheck check = new RaftTrafficCheck(nanos::get);

    private Optional<String> stepLater(Optional<String> leader, String... reachable) {
        nanos.addAndGet(RaftTrafficCheck.LEADERLESS_MAX.toNanos() + 1);
        return check.step(
                NodeInfos.of("a"),
                Stream.of(reachable).map(NodeInfos::of).toList(),
                new ShardStatus(false, 2, leader, Set.of("a.1", "b.1", "c.1"), Set.of("d.1"), true, null, Map.of()));
    }

    @Test
    void reportsOnlyALastingLackOfALeaderDespiteAMajority() {
        assertThat(stepLater(Optional.empty(), "a", "d")).isEmpty();
        assertThat(stepLater(Optional.empty(), "a", "b")).isEmpty();
        assertThat(stepLater(Optional.empty(), "a", "b").orElseThrow()).contains("no Raft traffic");
        assertThat(stepLater(Optional.of("b.1"), "a", "b")).isEmpty();
        assertThat(stepLater(Optional.empty(), "a", "b")).isEmpty();
    }
}
