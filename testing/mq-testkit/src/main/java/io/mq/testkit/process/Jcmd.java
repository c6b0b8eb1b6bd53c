package io.mq.testkit.process;

import java.io.IOException;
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

    /** Like {@link #find}, but fails on a JRE. */
    public static Jcmd require() throws IOException {
        return find().orElseThrow(() -> new IOException("jcmd was not found; run this with a JDK"));
    }

    /** Starts the JMX agent that accepts only local clients, and returns its URL. */
    public String startLocalAgent(long pid) throws IOException {
        run(pid, "ManagementAgent.start_local");
        String status = run(pid, "ManagementAgent.status");
        Matcher url = Pattern.compile("service:jmx:\\S+").matcher(status);
        if (!url.find()) {
            throw new IOException("process %d has no JMX agent; jcmd printed:%n%s".formatted(pid, status));
        }
        return url.group();
    }

    /** Returns a thread dump that includes the locks. */
    String threads(long pid) throws IOException {
        return run(pid, "Thread.print -l");
    }

    /** Returns the heap usage after a full GC. */
    long liveHeapBytes(long pid) throws IOException {
        // The last line is "Total <instances> <bytes>".
        String histogram = run(pid, "GC.class_histogram").strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    /** Writes a heap dump, replacing an older one. */
    public void dumpHeap(long pid, Path file) throws IOException {
        run(pid, "GC.heap_dump -overwrite \"%s\"".formatted(file));
    }

    private String run(long pid, String command) throws IOException {
        return Programs.run(List.of(executable.toString(), Long.toString(pid), command));
    }
}
