package io.mq.bench.server;

import io.mq.testkit.process.Jcmd;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Measures the memory use of a server that the benchmark started. */
public final class ServerMemory {

    /**
     * The number of full GCs per measurement. One is not enough, for two reasons: direct buffers are freed only after a
     * GC, and the first metrics requests make the server load classes.
     */
    private static final int FULL_GCS = 3;

    private final long pid;
    private final ResidentMemory resident;
    private final String httpUrl;
    private final Login login;

    /** The heap and resident memory in use after a full GC. */
    public record Footprint(long heapBytes, long rssBytes) {}

    private ServerMemory(long pid, String httpUrl, Login login) {
        this.pid = pid;
        this.resident = ResidentMemory.of(pid);
        this.httpUrl = httpUrl;
        this.login = login;
    }

    public static ServerMemory of(ServerProcess server, Login login) {
        return new ServerMemory(server.pid(), server.httpUrl(), login);
    }

    /**
     * Returns the peak resident memory since startup and the current heap use, including garbage. Unavailable values
     * are omitted.
     */
    public Map<String, Object> statistics() {
        Map<String, Object> results = new LinkedHashMap<>();
        resident.peakBytes().ifPresent(bytes -> results.put("rss_peak_bytes", bytes));
        heapUsedBytes().ifPresent(bytes -> results.put("heap_used_bytes", bytes));
        return results;
    }

    /**
     * Runs full GCs in the server and returns its memory use. Returns empty without a JDK, or if the operating system
     * does not report resident memory.
     */
    public Optional<Footprint> afterGc() throws IOException {
        Optional<Jcmd> jcmd = Jcmd.find();
        if (jcmd.isEmpty()) {
            return Optional.empty();
        }
        OptionalLong heap = OptionalLong.empty();
        for (int i = 0; i < FULL_GCS; i++) {
            jcmd.get().collectGarbage(pid);
            // Read the heap use as of the last GC. The current value would include the garbage from serving this
            // metrics request.
            heap = bytes(MetricsPage.read(httpUrl, login), "jvm_memory_pool_collection_used_bytes", "");
        }
        OptionalLong rss = resident.bytes();
        return rss.isPresent() && heap.isPresent()
                ? Optional.of(new Footprint(heap.getAsLong(), rss.getAsLong()))
                : Optional.empty();
    }

    /** Starts counting the server's allocation. */
    public HeapAllocation allocation() throws IOException {
        return HeapAllocation.attach(pid)
                .orElseThrow(() -> new IOException(
                        "the server's allocation cannot be measured; run this with a JDK 17.0.9, 21 or newer"));
    }

    private OptionalLong heapUsedBytes() {
        try {
            return bytes(MetricsPage.read(httpUrl, login), "jvm_memory_used_bytes", "area=\"heap\"");
        } catch (IOException e) {
            // Omit this value instead of failing the whole benchmark.
            return OptionalLong.empty();
        }
    }

    private static OptionalLong bytes(MetricsPage page, String name, String label) {
        return page.sum(name, label).stream().mapToLong(value -> (long) value).findFirst();
    }
}
