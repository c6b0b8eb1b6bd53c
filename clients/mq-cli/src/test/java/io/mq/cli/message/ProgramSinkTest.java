package io.mq.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.shell.Shell;
import io.mq.client.LeasedMessage;
import io.mq.client.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ProgramSinkTest {

    private final CliMessage message = CliMessage.of(LeasedMessage.forTest(Message.of("a")));
    private final Shell shell = Shell.ofProcess();

    @Test
    void lostLeaseSignalsDescendantsAndWaitsForThem(@TempDir Path directory) {
        String command =
                "cd '%s'; (trap 'sleep 0.2; : > cleaned; exit' TERM; : > ready; while :; do sleep 0.1; done); : > next"
                        .formatted(directory);

        new ProgramSink(shell, command, false).accept(message, () -> Files.exists(directory.resolve("ready")));

        assertThat(directory.resolve("cleaned")).exists();
        assertThat(directory.resolve("next")).doesNotExist();
    }

    @Test
    void interruptAtTheTimeLimitDoesNotStopTheConsumer() {
        Thread.currentThread().interrupt();

        new ProgramSink(shell, "exec sleep 100", false).accept(message, () -> true);

        assertThat(shell.stop().isRequested()).isFalse();
    }

    @Test
    void commandThatIgnoresSigtermIsKilled() throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", "trap '' TERM; echo ready; exec sleep 100").start();
        assertThat(process.inputReader(UTF_8).readLine()).isEqualTo("ready");

        new ProcessTree(process).terminate(Duration.ofMillis(100));

        assertThat(process.waitFor()).isEqualTo(128 + 9);
    }
}
