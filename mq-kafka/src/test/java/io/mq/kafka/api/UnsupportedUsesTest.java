package io.mq.kafka.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnsupportedUsesTest {

    private final AtomicLong nanos = new AtomicLong();
    private final UnsupportedUses uses = new UnsupportedUses(nanos::get);

    @Test
    void repeatedWarningIsThrottledWithoutHidingOthers() {
        assertThat(uses.isDue("a")).isTrue();
        assertThat(uses.isDue("a")).isFalse();
        assertThat(uses.isDue("b")).isTrue();

        nanos.addAndGet(UnsupportedUses.INTERVAL.toNanos());

        assertThat(uses.isDue("a")).isTrue();
    }

    @Test
    void distinctWarningsAreBounded() {
        assertThat(IntStream.range(0, 1000).filter(i -> uses.isDue("client " + i)))
                .hasSize(UnsupportedUses.WARNINGS_PER_INTERVAL_MAX);
    }
}
