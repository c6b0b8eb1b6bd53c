package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.testkit.process.ServerOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs shell commands as a new user would: with Java installed, an empty home directory and no locale. The built
 * packages are in {@code $DIST}.
 */
final class Shell {
    static final String VERSION = System.getProperty("dist.version");
    static final Path CHECKOUT = Path.of("").toAbsolutePath().getParent().getParent();

    /** The timeout for commands. It is three times a node's startup time on a heavily loaded machine. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path home;
    private final Map<String, String> environment = new HashMap<>(System.getenv());

    /** The exit status and output of a finished command. */
    record Outcome(int status, String output, String errors) {}

    /** A command that may still be running. Closing the job kills the command. */
    record Job(Process process, Path output, Path errors) implements AutoCloseable {
        Outcome end() throws IOException {
            return end(TIMEOUT);
        }

        private Outcome end(Duration timeout) throws IOException {
            assertThat(process.onExit()).succeedsWithin(timeout);
            return new Outcome(process.exitValue(), Files.readString(output), Files.readString(errors));
        }

        void awaitReady() throws IOException {
            awaitOutput(" is ready after ");
        }

        /** Waits until the command prints the text, asserts that it still runs, and returns its output so far. */
        String awaitOutput(String text) throws IOException {
            await().atMost(TIMEOUT)
                    .until(() -> !process.isAlive() || Files.readString(output).contains(text));
            assertThat(process.isAlive())
                    .as("the command runs: %s%s", Files.readString(output), Files.readString(errors))
                    .isTrue();
            return Files.readString(output);
        }

        @Override
        public void close() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    Shell(Path home) throws IOException {
        this.home = home;
        environment.keySet().removeIf(name -> name.matches("(MQ_(?!SHUTDOWN_TIMEOUT)|LC_|LANG|XDG_).*"));
        export("HOME", home);
        export("JAVA_HOME", System.getProperty("java.home"));
        export("PATH", Files.createDirectories(home.resolve("bin")) + ":" + System.getenv("PATH"));
        export("DIST", CHECKOUT.resolve("target/dist"));
        export("VERSION", VERSION);
        export("QUICK_COMPILER", String.join(" ", ServerOptions.QUICK_COMPILER));
        // Disable the cache, so that the launcher does not build a class archive in the background.
        export("XDG_CACHE_HOME", "/dev/null");
    }

    void export(String name, Object value) {
        environment.put(name, value.toString());
    }

    /** Adds a stub script to PATH, ahead of the installed programs. */
    void define(String program, String script) throws IOException {
        Path file = Files.writeString(home.resolve("bin").resolve(program), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    Job start(String script) throws IOException {
        Path files = Files.createTempDirectory(home, ".job");
        Path output = files.resolve("output");
        Path errors = files.resolve("errors");
        // Pass the script as a file, because the encoding of an argument depends on the test runner's locale.
        ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        "-e",
                        Files.writeString(files.resolve("script"), script).toString())
                .directory(home.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        return new Job(builder.start(), output, errors);
    }

    Outcome attempt(String script) throws IOException {
        try (Job job = start(script)) {
            return job.end();
        }
    }

    /** Runs a script, asserts that it succeeds, and returns its standard output. */
    String run(String script) throws IOException {
        return run(script, TIMEOUT);
    }

    String run(String script, Duration timeout) throws IOException {
        try (Job job = start(script)) {
            Outcome outcome = job.end(timeout);
            assertThat(outcome.status()).as("%s%n%s", script, outcome).isZero();
            return outcome.output();
        }
    }

    /** Runs a script, asserts that it fails, and returns its standard error. */
    String runExpectingFailure(String script) throws IOException {
        Outcome outcome = attempt(script);
        assertThat(outcome.status()).as("%s%n%s", script, outcome).isNotZero();
        return outcome.errors();
    }
}
