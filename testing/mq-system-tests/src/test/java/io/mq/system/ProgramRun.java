package io.mq.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * The result of running an external program, such as curl.
 *
 * @param output standard output and standard error
 */
record ProgramRun(int status, String output) {

    /** Runs a command whose arguments are separated by spaces. */
    static ProgramRun in(Path directory, String words) throws IOException {
        Process process = new ProcessBuilder(List.of(words.split(" ")))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ProgramRun(process.onExit().join().exitValue(), output);
    }
}
