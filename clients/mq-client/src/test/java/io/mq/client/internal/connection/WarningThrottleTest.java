package io.mq.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WarningThrottleTest {

    @Test
    void eachReasonIsLoggedOncePerInterval() {
        WarningThrottle throttle = new WarningThrottle();

        assertThat(throttle.tryAcquire("NOT_LEADER", 0)).isTrue();
        assertThat(throttle.tryAcquire("NOT_LEADER", 1)).isFalse();
        assertThat(throttle.tryAcquire("DISK_FULL", 1)).isTrue();
        assertThat(throttle.tryAcquire("NOT_LEADER", Duration.ofSeconds(10).toNanos()))
                .isTrue();
    }
}
