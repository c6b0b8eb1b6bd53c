package io.mq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.mq.core.error.StartupFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceUnitTest {

    private static final Path UNIT = Path.of("../server-config/mq.service");
    private static final Path ANALYZER = Path.of("/usr/bin/systemd-analyze");

    @Test
    void systemdRestartsNodeUnlessFailureNeedsAnOperator() throws IOException {
        String waitingForAPerson = Stream.of(
                        StartupFailure.BAD_CONFIGURATION,
                        StartupFailure.NEWER_DATA_FORMAT,
                        StartupFailure.CORRUPT_DATA,
                        StartupFailure.HEAP_TOO_SMALL)
                .map(failure -> Integer.toString(failure.exitStatus()))
                .collect(Collectors.joining(" "));
        String[] sections = Files.readString(UNIT).split("\n\\[Service]\n");
        assertThat(sections[0].lines()).contains("Wants=network-online.target", "StartLimitIntervalSec=0");
        assertThat(sections[1].lines())
                .contains("Environment=MQ_EXIT_ON_FAILURE=true")
                .contains("Restart=on-failure", "RestartSec=5", "RestartPreventExitStatus=" + waitingForAPerson);
    }

    @Test
    void unitFilePassesSystemdVerification() throws IOException, InterruptedException {
        assumeThat(ANALYZER).exists();
        assumeThat(Path.of("/usr/bin/java")).exists();
        Process analysis = new ProcessBuilder(ANALYZER.toString(), "verify", "--man=no", UNIT.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(analysis.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
        assertThat(analysis.waitFor()).isZero();
    }
}
