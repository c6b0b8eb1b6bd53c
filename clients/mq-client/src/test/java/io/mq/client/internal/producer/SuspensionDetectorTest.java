package io.mq.client.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SuspensionDetectorTest {

    @Test
    void onlyALongGainOfTheWallClockMovesTheCutoff() {
        Duration hour = Duration.ofHours(1);
        SuspensionDetector detector = new SuspensionDetector(0, 0);

        detector.check(hour.plusMinutes(1).toMillis(), hour.toNanos());
        assertThat(detector.notBeforeWakeUp(-5)).isEqualTo(-5);

        detector.check(hour.plusMinutes(16).toMillis(), hour.toNanos());
        assertThat(detector.notBeforeWakeUp(-5)).isEqualTo(hour.toNanos());
        assertThat(detector.notBeforeWakeUp(hour.toNanos() + 1)).isEqualTo(hour.toNanos() + 1);
    }
}
