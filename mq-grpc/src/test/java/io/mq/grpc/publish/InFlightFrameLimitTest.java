package io.mq.grpc.publish;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InFlightFrameLimitTest {

    private final InFlightFrameLimit shares = new InFlightFrameLimit();

    private void begin(int streams) {
        for (int i = 0; i < streams; i++) {
            shares.began();
        }
    }

    @Test
    void singleStreamGetsMaximumLimit() {
        assertThat(shares.each()).isEqualTo(InFlightFrameLimit.MAX);
        begin(1);
        assertThat(shares.each()).isEqualTo(InFlightFrameLimit.MAX);
    }

    @Test
    void limitIsDividedAmongBusyStreams() {
        begin(8);
        assertThat(shares.each()).isEqualTo(128);
        begin(10_000);
        assertThat(shares.each()).isEqualTo(InFlightFrameLimit.MIN);
    }

    @Test
    void limitRisesWhenStreamsBecomeIdle() {
        begin(8);
        shares.ended();
        shares.ended();
        shares.ended();
        shares.ended();
        assertThat(shares.each()).isEqualTo(256);
    }
}
