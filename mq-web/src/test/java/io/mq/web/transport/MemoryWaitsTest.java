package io.mq.web.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class MemoryWaitsTest {

    @Test
    void requestTimesOutEvenIfTheTicksHaveStopped() {
        CompletableFuture<Void> waiting = new MemoryWaits(Duration.ofMillis(1)).withTimeout(new CompletableFuture<>());

        assertThatThrownBy(() -> waiting.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(TimeoutException.class);
    }
}
