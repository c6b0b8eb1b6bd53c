package io.mq.system.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A running program, whose output and errors go to one file. */
public record Program(Process process, Path log) implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public static Program start(Path directory, Map<String, String> environment, List<String> command)
            throws IOException {
        Path log = Files.createTempFile(directory, "program", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        return new Program(builder.start(), log);
    }

    /** Waits until the output contains the text, and returns all of it. */
    public String awaitOutput(String text) throws IOException {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Files.readString(log)).contains(text));
        return Files.readString(log);
    }

    /** Waits for the exit with this status, and returns the output. */
    public String awaitExit(int status) throws IOException {
        await().atMost(TIMEOUT).until(() -> !process.isAlive());
        String output = Files.readString(log);
        assertThat(process.exitValue()).as(output).isEqualTo(status);
        return output;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
