package io.mq.batch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test class to the file in {@code $TEST_COSTS}: CPU seconds, elapsed seconds, server starts
 * and the class name. CPU time includes child processes. CPU time and starts come from Linux's {@code /proc}, and are 0
 * on other systems. JUnit loads this listener in every module that has this test jar.
 */
public final class CostListener implements TestExecutionListener {

    private static final String FILE = System.getenv("TEST_COSTS");

    /** Matches a node or a stock Payara, but not an offline command such as {@code mq-server.jar inspect}. */
    private static final Pattern SERVER =
            Pattern.compile("mq-server\\.jar (--|$)|payara-micro\\S*\\.jar |/glassfish\\.jar");

    private static final double TICKS_PER_SECOND = 100;

    private final Map<TestIdentifier, Measurement> running = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        // A nested class counts as part of its outer class.
        if (FILE != null
                && test.getSource().orElse(null) instanceof ClassSource source
                && !source.getClassName().contains("$")) {
            Measurement measurement = new Measurement(source.getClassName());
            running.put(test, measurement);
            if (source.getClassName().endsWith("IT")) {
                measurement.watchServers();
            }
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Measurement measurement = running.remove(test);
        if (measurement == null) {
            return;
        }
        try {
            Files.writeString(
                    Path.of(FILE), measurement.finish(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Measurement {
        private final String className;
        private final long startNanos = System.nanoTime();
        private final long startTicks = totalCpuTicks();
        private final Set<ProcessHandle> servers = ConcurrentHashMap.newKeySet();
        private final ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor();
        private int serversBefore;

        Measurement(String className) {
            this.className = className;
        }

        /** Polling also finds the servers that scripts and other JVMs start. */
        void watchServers() {
            findServers();
            serversBefore = servers.size();
            var _ = poller.scheduleWithFixedDelay(this::findServers, 2, 2, TimeUnit.SECONDS);
        }

        private void findServers() {
            processes()
                    .filter(process -> SERVER.matcher(read(process, "cmdline")).find())
                    .forEach(servers::add);
        }

        String finish() {
            poller.shutdown();
            return String.format(
                    Locale.ROOT,
                    "%8.1f %8.1f %7d  %s%n",
                    (totalCpuTicks() - startTicks) / TICKS_PER_SECOND,
                    (System.nanoTime() - startNanos) / 1e9,
                    servers.size() - serversBefore,
                    className);
        }
    }

    private static Stream<ProcessHandle> processes() {
        ProcessHandle jvm = ProcessHandle.current();
        return Stream.concat(Stream.of(jvm), jvm.descendants());
    }

    private static long totalCpuTicks() {
        return processes().mapToLong(CostListener::cpuTicks).sum();
    }

    /** Adds fields 14 to 17 of proc_pid_stat(5): user and system time of a process, and of its exited children. */
    private static long cpuTicks(ProcessHandle process) {
        String stat = read(process, "stat");
        // Field 2 is a name in parentheses, which may contain spaces.
        String fromField3 = stat.substring(stat.lastIndexOf(')') + 1).strip();
        return Stream.of(fromField3.split(" "))
                .skip(11)
                .limit(4)
                .mapToLong(Long::parseLong)
                .sum();
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1)
                    .replace('\0', ' ');
        } catch (IOException processHasExited) {
            return "";
        }
    }
}
