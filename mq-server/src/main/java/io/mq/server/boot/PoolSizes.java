package io.mq.server.boot;

import java.util.Map;

/**
 * Bounds the pools that libraries size by the number of cores. A container without a CPU limit sees all cores of its
 * host, however little memory it has, and each event loop holds buffers that the memory budget does not count.
 */
public final class PoolSizes {

    /** Gives the smallest supported heap four cores. The JVM reports a heap of 256 MiB as slightly less. */
    private static final long HEAP_BYTES_PER_CORE = 56L << 20;

    /** Keeps a large heap on a large host from starting hundreds of threads. */
    private static final int CORES_MAX = 32;

    private PoolSizes() {}

    /** Returns the defaults of the system properties that size the pools. */
    public static Map<String, String> properties(int cores, long heapBytes) {
        long used = Math.max(1, Math.min(Math.min(cores, CORES_MAX), heapBytes / HEAP_BYTES_PER_CORE));
        return Map.of(
                // Netty, and the copy of Netty in Ratis, derive their event loops and buffer arenas from this number.
                "io.netty.availableProcessors",
                Long.toString(used),
                "org.apache.ratis.thirdparty.io.netty.availableProcessors",
                Long.toString(used),
                // Ratis runs a stage of each log entry in the common pool, which one slow task must not hold up.
                "java.util.concurrent.ForkJoinPool.common.parallelism",
                Long.toString(Math.max(2, used - 1)));
    }
}
