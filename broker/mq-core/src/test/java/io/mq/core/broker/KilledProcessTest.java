package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a real broker process while it is publishing. */
@Tag("slow")
class KilledProcessTest {

    private static final int ACKNOWLEDGED_MIN = 500;

    @TempDir
    private Path temporary;

    private BrokerFixture fixture;
    private Process process;

    @BeforeEach
    void startProcess() throws IOException {
        fixture = new BrokerFixture(temporary.resolve("data"));
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        PublishingProcess.class.getName(),
                        fixture.root().toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @AfterEach
    void stop() throws IOException {
        process.destroyForcibly();
        fixture.close();
    }

    /** Reads up to {@code linesMax} lines, or until the output ends, and returns the last offset read. */
    private static long lastOffset(BufferedReader output, int linesMax) throws IOException {
        long last = -1;
        String line = output.readLine();
        for (int i = 1; line != null; i++) {
            last = Long.parseLong(line);
            if (i == linesMax) {
                return last;
            }
            line = output.readLine();
        }
        return last;
    }

    @Test
    void killLosesNoAcknowledgedMessagesAndReleasesDirectoryLock() throws Exception {
        long acknowledged;
        try (BufferedReader output = process.inputReader()) {
            assertThat(lastOffset(output, ACKNOWLEDGED_MIN)).isEqualTo(ACKNOWLEDGED_MIN - 1);
            assertThat(catchThrowableOfType(StartupException.class, fixture::start)
                            .failure())
                    .isEqualTo(StartupFailure.DATA_DIRECTORY_IN_USE);
            // Kill through the process handle, because Process.destroyForcibly() would also close the process's output
            // and discard the unread lines.
            process.toHandle().destroyForcibly();
            process.waitFor();
            acknowledged = Math.max(ACKNOWLEDGED_MIN, lastOffset(output, Integer.MAX_VALUE) + 1);
        }
        fixture.start();
        List<String> found = fixture.fetch("t", 0, 0);
        assertThat(found).hasSizeGreaterThanOrEqualTo((int) acknowledged);
        assertThat(found)
                .isEqualTo(
                        IntStream.range(0, found.size()).mapToObj(i -> "m" + i).toList());
    }
}
