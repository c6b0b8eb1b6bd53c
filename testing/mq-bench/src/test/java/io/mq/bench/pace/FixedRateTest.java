package io.mq.bench.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FixedRateTest {

    @Test
    void sendTimesDoNotDriftAndAreNeverEarly() {
        FixedRate rate = new FixedRate(300);

        long[] due = LongStream.generate(rate::awaitNext).limit(4).toArray();

        assertThat(System.nanoTime() - due[3]).isNotNegative();
        assertThat(due[3] - due[0]).isEqualTo(10_000_000);
    }
}
