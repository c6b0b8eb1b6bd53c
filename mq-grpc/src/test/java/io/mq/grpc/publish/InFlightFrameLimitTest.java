package io.mq.grpc.publish;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InFlightFrameLimitTest {

    private final InFlightFrameLimit limit = new InFlightFrameLimit();

    private void begin(int streams) {
        for (int i = 0; i < streams; i++) {
            limit.began();
        }
    }

    @Test
    void singleStreamGetsMaximumLimit() {
        assertThat(limit.perStream()).isEqualTo(InFlightFrameLimit.MAX);
        begin(1);
        assertThat(limit.perStream()).isEqualTo(InFlightFrameLimit.MAX);
    }

    @Test
    void limitIsDividedAmongBusyStreams() {
        begin(8);
        assertThat(limit.perStream()).isEqualTo(128);
        begin(10_000);
        assertThat(limit.perStream()).isEqualTo(InFlightFrameLimit.MIN);
    }

    @Test
    void limitRisesWhenStreamsBecomeIdle() {
        begin(8);
        limit.ended();
        limit.ended();
        limit.ended();
        limit.ended();
        assertThat(limit.perStream()).isEqualTo(256);
    }
}
