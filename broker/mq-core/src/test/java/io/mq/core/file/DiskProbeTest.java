package io.mq.core.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskProbeTest {

    private final AtomicLong clock = new AtomicLong();
    private final GatedDisk disk = new GatedDisk(new NioDisk(), path -> true);

    private DiskProbe probe(Path file) {
        return new DiskProbe(disk, file, Duration.ofSeconds(1), clock::get, Thread::new);
    }

    @Test
    void fsyncCountsBeforeItReturnsAndIsRememberedForAWindow(@TempDir Path directory) throws InterruptedException {
        try (DiskProbe probe = probe(directory.resolve("probe"))) {
            disk.shut();
            Thread probing = new Thread(probe::probe);
            probing.start();
            disk.awaitArrival();
            assertThat(probe.latency().problem()).isEmpty();

            clock.addAndGet(Duration.ofSeconds(2).toNanos());
            assertThat(probe.latency().problem().orElseThrow()).contains("2000 ms");
            assertThat(probe.latency().isHung()).isFalse();
            clock.addAndGet(Duration.ofSeconds(8).toNanos());
            assertThat(probe.latency().isHung()).isTrue();

            disk.open();
            probing.join();
            for (int i = 0; i < DiskProbe.WINDOW_PROBES; i++) {
                assertThat(probe.latency().wasRecentlySlow()).isTrue();
                probe.probe();
                assertThat(probe.latency().isSlow()).isFalse();
            }
            assertThat(probe.latency().wasRecentlySlow()).isFalse();
        }
    }

    @Test
    void failedWriteIsNotAStall(@TempDir Path directory) {
        try (DiskProbe probe = probe(directory.resolve("missing/probe"))) {
            probe.probe();
            clock.addAndGet(Duration.ofMinutes(1).toNanos());

            assertThat(probe.latency().problem()).isEmpty();
        }
    }
}
