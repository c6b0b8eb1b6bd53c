package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The process environment of one command: standard streams, variables, working directory and stop signal.
 *
 * @param out standard output, which is used only for data
 * @param errors standard error, which is used for all messages to the user
 * @param directory the base directory for relative paths
 * @param terminals one digit for each standard stream that is a terminal. For example, {@code 02} means standard input
 *     and standard error.
 */
public record Shell(
        ReadableByteChannel in,
        Output out,
        PrintStream errors,
        Map<String, String> environment,
        Path directory,
        String terminals,
        StopRequest stop) {

    /** The longest line that a Linux terminal accepts. */
    private static final int ANSWER_CHARS_MAX = 4096;

    /**
     * Returns the environment of this process. Input and output are channels, because closing a channel wakes a thread
     * that is blocked on it.
     */
    public static Shell ofProcess() {
        // Java cannot check whether an individual descriptor is a terminal, so the launcher passes this property.
        String terminals = System.getProperty("mq.terminals");
        if (terminals == null) {
            terminals = Stream.of("0", "1", "2").filter(Shell::isLinuxTerminal).collect(Collectors.joining());
        }
        return new Shell(
                new FileInputStream(FileDescriptor.in).getChannel(),
                new Output(new FileOutputStream(FileDescriptor.out).getChannel()),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8),
                System.getenv(),
                Path.of(""),
                terminals,
                new StopRequest());
    }

    private static boolean isLinuxTerminal(String descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd", descriptor))
                    .toString()
                    .matches("/dev/(pts/|tty).*");
        } catch (IOException e) {
            return false;
        }
    }

    public boolean isOutputTerminal() {
        return terminals.contains("1");
    }

    public boolean isErrorTerminal() {
        return terminals.contains("2");
    }

    /** Returns whether the user can be prompted, which requires standard input and standard error to be terminals. */
    public boolean isInteractive() {
        return terminals.contains("0") && isErrorTerminal();
    }

    /** Returns an environment variable, treating an empty value as unset. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    /** Prints one line to standard error. */
    public void printStatus(String text) {
        errors.println(PlainText.line(text));
    }

    /** Prints one line to standard error, but only if that is a terminal. */
    public void hint(String text) {
        if (isErrorTerminal()) {
            printStatus(text);
        }
    }

    public boolean confirm(String question) {
        errors.print(PlainText.line(question) + " [y/N] ");
        // Read byte by byte, so that the answer to a later question stays in the input.
        ByteBuffer next = ByteBuffer.allocate(1);
        StringBuilder answer = new StringBuilder();
        try {
            while (answer.length() < ANSWER_CHARS_MAX && in.read(next.clear()) > 0 && next.get(0) != '\n') {
                answer.append((char) next.get(0));
            }
        } catch (IOException e) {
            throw ExitException.failed("the answer cannot be read", e);
        }
        stop.check();
        return answer.toString().strip().matches("(?i)y|yes");
    }

    /** Prompts for a secret without echoing it. Returns empty if there is no console. */
    public Optional<String> askSecret(String prompt) {
        return Optional.ofNullable(System.console())
                .map(it -> it.readPassword("%s: ", prompt))
                .map(String::new);
    }
}
