package io.mq.bench.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The CPU time that some processes have used so far, in steps of about 10 ms. */
public record CpuTime(List<Long> pids) {

    /** A line of /proc/PID/task/TID/stat for a HotSpot compiler thread, with its user and system ticks. */
    private static final Pattern COMPILER = Pattern.compile("\\(C[12] CompilerThre\\)(?: \\S+){11} (\\d+) (\\d+)");

    private static final long NANOS_PER_TICK = 10_000_000;

    /** Returns the user and system time of all threads. */
    public long nanos() {
        return pids.stream()
                .flatMap(pid ->
                        ProcessHandle.of(pid).flatMap(process -> process.info().totalCpuDuration()).stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    /** Returns the time of the live JIT compiler threads, or 0 on systems other than Linux. */
    public long compilerNanos() {
        return pids.stream()
                .map(pid -> new File("/proc/" + pid + "/task").listFiles())
                .filter(Objects::nonNull)
                .flatMap(Arrays::stream)
                .mapToLong(thread -> compilerNanos(thread.toPath().resolve("stat")))
                .sum();
    }

    static long compilerNanos(Path stat) {
        try {
            Matcher ticks = COMPILER.matcher(Files.readString(stat));
            return ticks.find()
                    ? (Long.parseLong(ticks.group(1)) + Long.parseLong(ticks.group(2))) * NANOS_PER_TICK
                    : 0;
        } catch (IOException e) {
            // The thread has ended since it was listed.
            return 0;
        }
    }
}
