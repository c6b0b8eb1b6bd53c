package io.mq.bench.peers.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SampledRateTest {

    private static final long SECOND = 1_000_000_000;

    @Test
    void rateIncludesStallsButNotWarmUp() {
        SampledRate rate = new SampledRate(Duration.ofSeconds(1), Duration.ofSeconds(2));

        rate.add(7, SECOND);
        rate.add(400, SECOND);
        assertThat(rate.isComplete()).isFalse();
        rate.add(0, 3 * SECOND);

        assertThat(rate.isComplete()).isTrue();
        assertThat(rate.perSecond()).isEqualTo(100);
    }
}
