package io.mq.bench.features;

import io.mq.bench.process.CpuTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the server has used for some operations. Bytes are NaN if the operating system does not count them. */
record Cost(double operations, double cpuNanos, double readBytes, double wallNanos) {

    static final Cost NONE = new Cost(0, 0, 0, 0);

    /** Reads the counters of some processes. JIT compilation is left out, because it is not a cost of any operation. */
    static Cost soFar(List<Long> pids) {
        CpuTime cpu = new CpuTime(pids);
        return new Cost(
                0,
                (double) (cpu.nanos() - cpu.compilerNanos()),
                pids.stream().mapToDouble(Cost::readBytes).sum(),
                (double) System.nanoTime());
    }

    private static double readBytes(long pid) {
        try {
            // The first line is "rchar: N", which includes reads from the page cache.
            return Double.parseDouble(
                    Files.readAllLines(Path.of("/proc/" + pid + "/io")).get(0).substring("rchar:".length()));
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** Adds operations that ran between two readings of the counters. */
    Cost plus(double more, Cost before, Cost after) {
        return new Cost(
                operations + more,
                cpuNanos + after.cpuNanos - before.cpuNanos,
                readBytes + after.readBytes - before.readBytes,
                wallNanos + after.wallNanos - before.wallNanos);
    }

    double cpuMicrosEach() {
        return Math.max(0, cpuNanos) / 1e3 / operations;
    }

    double readBytesEach() {
        return readBytes / operations;
    }

    double wallMicrosEach() {
        return wallNanos / 1e3 / operations;
    }
}
