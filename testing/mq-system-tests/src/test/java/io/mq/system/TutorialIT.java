package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.system.cli.CliJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tutorial's lines that begin with {@code $} in a shell. Each must succeed and print the output shown below
 * it. The test skips the step that kills the node, because a restart is slow and {@link KillIT} already tests recovery.
 */
@ExtendWith(SharedServer.class)
class TutorialIT {

    private static final Path PAGE = Path.of("../../docs/tutorial/first-steps.md");
    private static final Pattern COMMAND = Pattern.compile("^\\$ (.*)\n((?:[^$`\n].*\n)*)", Pattern.MULTILINE);
    private static final Pattern RUNS_UNTIL_STOPPED = Pattern.compile("\\./mq consume (?!.*--(exit|count)).*");

    private final List<Process> started = new ArrayList<>();
    private final StringBuilder transcript = new StringBuilder();

    @TempDir
    Path home;

    @BeforeEach
    void installCommandLine() throws IOException {
        Path script = Files.writeString(home.resolve("mq"), "#!/bin/sh\nexec " + CliJar.command());
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void endProcesses() {
        started.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void commandsPrintWhatTheTutorialShows() throws Exception {
        for (String section : Files.readString(PAGE).split("\n## ", -1)) {
            runSection(section);
        }

        assertThat(transcript).contains("a.png\n", "c.png\n", "mq: message 0:1: exit status 1", "last order\n");
    }

    private void runSection(String section) throws Exception {
        Path consumed = home.resolve("consumed");
        Process consumer = null;
        for (MatchResult command : COMMAND.matcher(section).results().toList()) {
            if (RUNS_UNTIL_STOPPED.matcher(command.group(1)).matches()) {
                consumer = start("exec " + command.group(1), consumed);
                awaitOrders(consumed, 8);
            } else {
                run(command.group(1), command.group(2));
            }
        }
        if (consumer != null) {
            awaitOrders(consumed, 16);
            consumer.destroy();
            consumer.waitFor();
        }
    }

    private static void awaitOrders(Path output, int count) {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(Set.copyOf(Files.readAllLines(output)))
                        .filteredOn(line -> line.contains("customer-"))
                        .hasSize(count));
    }

    private void run(String command, String shown) throws Exception {
        Path output = home.resolve("output");
        int status = start(command, output).waitFor();
        // The CLI prints a notice when MQ_SERVER is set, as it is in this test. Remove the notice, because the tutorial
        // uses the default address and does not show it.
        String printed = Files.readString(output).replaceAll("(?m)^.*\\(MQ_SERVER\\)\\.\n", "");
        assertThat(status).as("%s: %s", command, printed).isZero();
        if (!shown.isEmpty()) {
            assertThat(printed).as(command).isEqualTo(shown);
        }
        transcript.append(printed);
    }

    private Process start(String command, Path output) throws IOException {
        String url = "http://127.0.0.1:" + SharedServer.httpPort();
        String script = command.replaceAll("http://[^/ ]+", url).replace("curl ", "curl --fail ");
        ProcessBuilder builder = new ProcessBuilder("bash", "-o", "pipefail", "-c", script)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(Set.of("PATH"));
        environment.put("HOME", home.toString());
        environment.put("MQ_SERVER", url);
        Process process = builder.start();
        started.add(process);
        process.getOutputStream().close();
        return process;
    }
}
