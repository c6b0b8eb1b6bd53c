package io.mq.bench.state;

import io.mq.bench.compare.Median;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.Endpoint;
import io.mq.bench.server.RestartableServer;
import io.mq.client.MqClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Base class of the benchmarks that measure a node three times: when it is empty, when it is filled, and after it has
 * been killed with SIGKILL and restarted.
 */
abstract class StateCommand implements Callable<Integer> {

    static final String TOPIC = "bench-state";
    static final int BYTES = 100;

    /** A delivery delay longer than any run, so that delayed messages never become due. */
    static final Duration DELAY = Duration.ofHours(1);

    /** The timeout for filling the node. Reaching it fails the benchmark. */
    static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);

    private static final int QUICK_DIVISOR = 20;
    private static final int COUNTS = 9;

    @Option(
            names = "--messages",
            paramLabel = "N",
            converter = WholeNumber.FromTwo.class,
            description = "Default: ${DEFAULT-VALUE}.")
    private int messages;

    @Option(names = "--quick", description = "Use a twentieth of the messages.")
    private boolean isQuick;

    @Mixin
    private OutputMixin output;

    @Spec
    private CommandSpec spec;

    StateCommand(int messages) {
        this.messages = messages;
    }

    /** Fills the single-partition topic to produce the state to be measured. */
    abstract void fill(Endpoint server, int count) throws IOException, InterruptedException;

    /**
     * Fetches the message counts from the server in a single call.
     *
     * @throws IOException if the counts do not match the messages that were published
     */
    abstract Map<String, Object> count(io.mq.client.Admin admin, int count) throws IOException;

    @Override
    public Integer call() throws IOException, InterruptedException {
        int count = isQuick ? Math.max(2, messages / QUICK_DIVISOR) : messages;
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", spec.name());
        results.put("messages", (long) count);
        try (RestartableServer server = RestartableServer.start(Optional.empty())) {
            results.put("empty", empty(server));
            results.put("filled", filled(server, count));
            results.put("restart_s", server.restart());
            results.put("restarted", counted(server, count));
        }
        output.print(results, System.out);
        return 0;
    }

    private static Map<String, Object> empty(RestartableServer server) throws IOException {
        Map<String, Object> results = new LinkedHashMap<>();
        // Time a restart of the empty node as the baseline for the restart of the filled node. The node's first start
        // would be a poor baseline, because it does extra work.
        results.put("restart_s", server.restart());
        try (MqClient client = server.endpoint().client()) {
            client.admin().createTopic(TOPIC, 1).join();
        }
        results.put("heap_bytes", server.heapBytesAfterGc());
        results.put("disk_bytes", server.diskBytes());
        return results;
    }

    private Map<String, Object> filled(RestartableServer server, int count) throws IOException, InterruptedException {
        Map<String, Object> results = new LinkedHashMap<>();
        long start = System.nanoTime();
        fill(server.endpoint(), count);
        results.put("fill_s", (System.nanoTime() - start) / 1e9);
        results.put("last_checkpoint_s", server.awaitCheckpoint());
        results.put("checkpoints", (long) server.metric("mq_checkpoint_seconds_count"));
        results.put("all_checkpoints_s", server.metric("mq_checkpoint_seconds_sum"));
        results.put("disk_bytes", server.diskBytes());
        results.putAll(counted(server, count));
        return results;
    }

    private Map<String, Object> counted(RestartableServer server, int count) throws IOException {
        Map<String, Object> results = new TreeMap<>();
        List<Double> millis = new ArrayList<>();
        try (MqClient client = server.endpoint().client()) {
            // Connect first, so that connection setup is not timed.
            client.admin().listGroups("", "").join();
            for (int i = 0; i < COUNTS; i++) {
                long start = System.nanoTime();
                results.putAll(count(client.admin(), count));
                millis.add((System.nanoTime() - start) / 1e6);
            }
        }
        results.put("count_ms_first", millis.get(0));
        results.put("count_ms_median", Median.of(millis));
        results.put("heap_bytes", server.heapBytesAfterGc());
        return results;
    }
}
