package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.storage.cache.SegmentNotCachedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DownloadWaitsTest {

    private final AtomicInteger attempts = new AtomicInteger();
    private final DownloadWaits waits = new DownloadWaits(() -> attempts.get() * DownloadWaits.WAIT_MAX.toNanos());

    private CompletableFuture<String> missFiveTimes() {
        return attempts.incrementAndGet() > 5
                ? CompletableFuture.completedFuture("read")
                : CompletableFuture.failedFuture(
                        new SegmentNotCachedException(CompletableFuture.completedFuture(null)));
    }

    @Test
    void readWithoutProgressTimesOut() {
        assertThatThrownBy(waits.retry(this::missFiveTimes)::join).hasMessageContaining("still being downloaded");
    }

    @Test
    void progressRestartsTheTimeout() {
        assertThat(waits.retry(this::missFiveTimes, attempts::get)).isCompletedWithValue("read");
    }
}
