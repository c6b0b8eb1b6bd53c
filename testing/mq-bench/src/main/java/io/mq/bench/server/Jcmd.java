package io.mq.bench.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the JDK's jcmd tool, which sends diagnostic commands to a local JVM. */
public record Jcmd(Path executable) {

    /** Finds jcmd in the running JDK. Returns empty on a JRE, which does not include it. */
    public static Optional<Jcmd> find() {
        return Optional.of(Path.of(System.getProperty("java.home"), "bin", "jcmd"))
                .filter(Files::isExecutable)
                .map(Jcmd::new);
    }

    /** Runs a full GC in the given JVM and waits for it to finish. */
    void collectGarbage(long pid) throws IOException {
        run(pid, "GC.run");
    }

    /** Returns the summary of Native Memory Tracking, in KiB. The JVM must have been started with it. */
    public String nativeMemory(long pid) throws IOException {
        return run(pid, "VM.native_memory summary");
    }

    /** Starts the JMX agent that accepts only local clients, and returns its URL. */
    String startLocalAgent(long pid) throws IOException {
        run(pid, "ManagementAgent.start_local");
        String status = run(pid, "ManagementAgent.status");
        Matcher url = Pattern.compile("service:jmx:\\S+").matcher(status);
        if (!url.find()) {
            throw new IOException("process %d has no JMX agent; jcmd printed:%n%s".formatted(pid, status));
        }
        return url.group();
    }

    private String run(long pid, String command) throws IOException {
        Process process = new ProcessBuilder(List.of(executable.toString(), Long.toString(pid), command))
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException("jcmd %d %s failed; it printed:%n%s".formatted(pid, command, printed));
            }
            return printed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while running jcmd", e);
        }
    }
}
