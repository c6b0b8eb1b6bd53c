package io.mq.bench.peers.workload;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskTest {

    @Test
    void aRunThatCannotFitIsRefused(@TempDir Path directory) {
        assertThatIOException()
                .isThrownBy(() -> new Disk(directory).requireSpaceFor(Duration.ofDays(10_000)))
                .withMessageContainingAll(directory.toString(), "use fewer --seconds");
    }
}
