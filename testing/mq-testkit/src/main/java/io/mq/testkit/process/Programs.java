package io.mq.testkit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs short-lived system commands. */
public final class Programs {

    private Programs() {}

    /**
     * Runs a command and returns its output.
     *
     * @param line the program and its arguments, separated by spaces
     * @throws IOException if the program is missing or fails; the message includes its output
     */
    public static String run(String line) throws IOException {
        return run(List.of(line.split(" ")));
    }

    /** Like {@link #run(String)}, for words that may contain spaces. */
    public static String run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException(
                    "'%s' exited with status %d: %s".formatted(String.join(" ", command), status, printed.strip()));
        }
        return printed;
    }

    /** Runs a command, and returns whether it succeeded. */
    public static boolean tryRun(String line) {
        try {
            run(line);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
