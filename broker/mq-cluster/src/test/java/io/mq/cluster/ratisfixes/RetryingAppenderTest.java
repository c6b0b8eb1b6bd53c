package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryingAppenderTest {

    @ParameterizedTest
    @ValueSource(longs = {100, 500, 4_000, 30_000})
    void followerIsUnresponsiveOnlyAfterMissingAHeartbeat(long electionTimeoutMillis) {
        long heartbeatMillis = electionTimeoutMillis / 2;

        assertThat(RetryingAppender.isUnresponsive(heartbeatMillis + 500, electionTimeoutMillis))
                .isFalse();
        assertThat(RetryingAppender.isUnresponsive(2 * heartbeatMillis + 2_000, electionTimeoutMillis))
                .isTrue();
    }
}
