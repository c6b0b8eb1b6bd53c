package io.mq.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderWatchTest {

    @Test
    void waitForLeadersGrowsOnlyAfterEveryServerWasTried() {
        assertThat(IntStream.of(0, 1, 2, 3, 5, 6, 1000)
                        .mapToLong(
                                timeouts -> LeaderWatch.leadersWait(timeouts, 3).toSeconds()))
                .containsExactly(3L, 3L, 3L, 6L, 6L, 12L, 48L);
    }
}
