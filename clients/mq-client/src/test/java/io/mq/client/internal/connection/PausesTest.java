package io.mq.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PausesTest {

    private static final long TICK = Pauses.TICK.toNanos();

    private final Pauses pauses = new Pauses(0);

    @Test
    void lateTickIsNoPause() {
        pauses.tick(3 * TICK);

        assertThat(pauses.waitedNanos(6 * TICK)).isZero();
    }

    @Test
    void responsesDateFromThePauseUntilTheLoopHasCaughtUp() {
        pauses.tick(TICK);
        assertThat(pauses.waitedNanos(20 * TICK)).isEqualTo(19 * TICK);

        LongStream.rangeClosed(20, 23).forEach(tick -> pauses.tick(tick * TICK));
        assertThat(pauses.waitedNanos(23 * TICK)).isEqualTo(22 * TICK);

        pauses.tick(24 * TICK);
        assertThat(pauses.waitedNanos(24 * TICK)).isZero();
    }
}
