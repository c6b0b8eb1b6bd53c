package io.mq.system.chaos.heavy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostProbeTest {

    @Test
    void separateProcessWritesAndAnswersRepeatedly(@TempDir Path directory) throws IOException {
        try (HostProbe probe = HostProbe.start(directory)) {
            var _ = probe.take();
            await().atMost(Duration.ofMinutes(2)).until(() -> Files.size(directory.resolve("host-probe")) > 0);

            assertThat(probe.take().describe())
                    .containsPattern("scheduling \\d+ ms, fsync \\d+ ms, stolen CPU \\d+ ms");
        }
    }
}
