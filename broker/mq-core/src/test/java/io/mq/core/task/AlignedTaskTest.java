package io.mq.core.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlignedTaskTest {

    private final List<Long> runs = new ArrayList<>();
    private long millis;

    private AlignedTask everySecond() {
        return new AlignedTask(() -> runs.add(millis), Duration.ofSeconds(1), () -> millis * 1_000_000);
    }

    @Test
    void tasksThatStartAtDifferentTimesAreDueTogether() {
        for (long start : List.of(1L, 130L, 250L)) {
            millis = start;
            assertThat(Duration.ofNanos(everySecond().firstDelayNanos())).hasMillis(1250 - start);
        }
    }

    @Test
    void missedRunsAreNotMadeUp() {
        AlignedTask task = everySecond();
        for (long now : List.of(1010L, 2000L, 5900L, 5900L, 5901L, 6000L, 7000L)) {
            millis = now;
            task.run();
        }
        assertThat(runs).containsExactly(1010L, 2000L, 5900L, 7000L);
    }
}
