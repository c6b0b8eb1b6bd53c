package io.mq.core.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ClockJumpDetectorTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private long nanos = Long.MAX_VALUE - 5;
    private final ClockJumpDetector jumps = new ClockJumpDetector(() -> now, () -> nanos);

    private void pass(Duration time) {
        now = now.plus(time);
        nanos += time.toNanos();
    }

    @Test
    void smallDriftIsNotAJump() {
        for (int hour = 0; hour < 1000; hour++) {
            pass(HOUR);
            now = now.plusSeconds(1);
            assertThat(jumps.hasJumpedWithin(HOUR)).isFalse();
        }
    }

    @Test
    void jumpIsReportedOnlyWithinGivenPeriod() {
        now = now.plus(HOUR);
        assertThat(jumps.hasJumpedWithin(HOUR)).isTrue();
        pass(HOUR.minusNanos(1));
        assertThat(jumps.hasJumpedWithin(HOUR)).isTrue();
        pass(Duration.ofNanos(1));
        assertThat(jumps.hasJumpedWithin(HOUR)).isFalse();
    }

    @Test
    void backwardJumpIsIgnoredButItsCorrectionIsDetected() {
        now = now.minus(HOUR);
        assertThat(jumps.hasJumpedWithin(HOUR)).isFalse();
        now = now.plus(HOUR);
        assertThat(jumps.hasJumpedWithin(HOUR)).isTrue();
    }
}
