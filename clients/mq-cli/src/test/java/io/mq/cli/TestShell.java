package io.mq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.shell.Output;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.StopRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Runs {@code mq} within the test's process, for a user whose home and working directory is {@code home}. */
public record TestShell(Path home, Map<String, String> environment, String terminals) {

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");

    @SuppressWarnings("ArrayRecordComponent")
    public record Result(int status, byte[] bytes, String errors) {

        public String output() {
            return new String(bytes, UTF_8);
        }

        /** Asserts that the command succeeded, and returns its standard output. */
        public String ok() {
            failed(0);
            return output();
        }

        /** Asserts the exit status, and returns the command's standard error. */
        public String failed(int expected) {
            assertThat(status).as("exit status; stderr: %s", errors).isEqualTo(expected);
            return errors;
        }
    }

    public static TestShell in(Path home, String server) {
        return new TestShell(home, Map.of("HOME", home.toString(), "MQ_SERVER", server), "");
    }

    public TestShell with(String variable, String value) {
        Map<String, String> changed = new HashMap<>(environment);
        changed.put(variable, value);
        return new TestShell(home, changed, terminals);
    }

    public TestShell onTerminal() {
        return new TestShell(home, environment, "012");
    }

    /** @param line the arguments after {@code mq}; an argument may be enclosed in quotes */
    public Result run(String line) {
        return run(line, "");
    }

    public Result run(String line, String input) {
        return run(line, input.getBytes(UTF_8));
    }

    public Result run(String line, byte[] input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        Shell shell = new Shell(
                Channels.newChannel(new ByteArrayInputStream(input)),
                new Output(Channels.newChannel(out)),
                new PrintStream(errors, true, UTF_8),
                environment,
                home,
                terminals,
                new StopRequest());
        int status = Mq.run(shell, words(line));
        return new Result(status, out.toByteArray(), errors.toString(UTF_8));
    }

    public static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> IntStream.of(1, 2, 3)
                        .mapToObj(word::group)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }
}
