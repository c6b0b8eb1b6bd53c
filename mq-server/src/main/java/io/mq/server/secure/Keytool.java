package io.mq.server.secure;

import io.mq.server.runtime.StartupFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the JDK's {@code keytool} to generate keys and certificates. */
final class Keytool {

    /**
     * JVM options that suit a short-lived process and select English messages regardless of the user's locale. A
     * collector or heap size could conflict with those in {@code JAVA_TOOL_OPTIONS}.
     */
    private static final List<String> JVM = List.of("-J-XX:TieredStopAtLevel=1", "-J-Duser.language=en");

    private Keytool() {}

    /** Runs one keytool process for each argument list, in parallel, and waits for all of them. */
    static void run(List<List<String>> runs) throws IOException, InterruptedException, StartupFailedException {
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        if (!Files.isExecutable(keytool)) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL,
                    "%s is missing, and is needed to create certificates; run this command with a full JDK or JRE"
                            .formatted(keytool));
        }
        List<Process> processes = new ArrayList<>();
        for (List<String> arguments : runs) {
            List<String> command = new ArrayList<>(List.of(keytool.toString()));
            command.addAll(arguments);
            command.addAll(JVM);
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            // Close stdin, so that keytool fails instead of waiting for input at a prompt.
            process.getOutputStream().close();
            processes.add(process);
        }
        List<String> failures = new ArrayList<>();
        for (Process process : processes) {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                failures.add(output.lines().reduce("", (earlier, line) -> line));
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException("the certificates could not be created: " + failures.get(0));
        }
    }
}
