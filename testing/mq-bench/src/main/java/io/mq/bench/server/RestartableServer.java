package io.mq.bench.server;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.client.MqClient;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A single node with default settings that a benchmark can kill and restart. Its process and data directory are removed
 * on close and on Ctrl-C.
 */
public final class RestartableServer implements Closeable {

    /** The timeout for the next checkpoint, which is many times the checkpoint interval. */
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(2);

    private static final long POLL_MILLIS = 500;

    private final CleanupStack cleanup = CleanupStack.untilExit();
    private final ServerOptions options;
    private ServerProcess process;

    private RestartableServer(ServerOptions options) {
        this.options = options;
    }

    /** @param jar the server jar of another version, or empty for this version */
    public static RestartableServer start(Optional<Path> jar) throws IOException {
        Path directory = Files.createTempDirectory("mq-bench");
        ServerOptions options = ServerOptions.in(directory).asShipped();
        RestartableServer server =
                new RestartableServer(jar.map(options::withJar).orElse(options));
        server.cleanup.<Closeable>register(() -> () -> Directories.delete(directory));
        server.launch();
        return server;
    }

    private void launch() throws IOException {
        process = cleanup.register(() -> ServerProcess.launch(options));
        process.awaitReady();
    }

    /** Kills the server with SIGKILL, restarts it on a new port and returns the seconds until it is ready. */
    public double restart() throws IOException {
        process.kill();
        long start = System.nanoTime();
        launch();
        return (System.nanoTime() - start) / 1e9;
    }

    public Endpoint endpoint() {
        return Endpoint.open(process.grpcAddress());
    }

    public long heapBytesAfterGc() throws IOException {
        return ServerMemory.of(process, Login.NONE)
                .afterGc()
                .orElseThrow(
                        () -> new IOException("the server's heap cannot be measured; run this with a JDK on Linux"))
                .heapBytes();
    }

    /** Returns the sum of all series of the named metric. */
    public double metric(String name) throws IOException {
        return MetricsPage.read(process.httpUrl(), Login.NONE).sum(name, "").orElse(0);
    }

    /** Waits for the next checkpoint and returns its duration in seconds. */
    public double awaitCheckpoint() throws IOException, InterruptedException {
        double before = metric("mq_checkpoint_seconds_sum");
        try (MqClient client = endpoint().client()) {
            // Create a topic, because the server skips the checkpoint if nothing has changed since the last one.
            client.admin().createTopic("checkpoint-" + UUID.randomUUID(), 1).join();
        }
        long start = System.nanoTime();
        while (System.nanoTime() - start < CHECKPOINT_TIMEOUT.toNanos()) {
            double seconds = metric("mq_checkpoint_seconds_sum") - before;
            if (seconds > 0) {
                return seconds;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new IOException("the server did not write a checkpoint within " + CHECKPOINT_TIMEOUT);
    }

    /** Returns the total file size of each subdirectory of the data directory, by name. */
    public Map<String, Long> diskBytes() {
        Map<String, Long> sizes = new TreeMap<>();
        for (File directory : options.dataDirectory().toFile().listFiles(File::isDirectory)) {
            sizes.put(directory.getName(), Directories.size(directory));
        }
        return sizes;
    }

    @Override
    public void close() throws IOException {
        cleanup.close();
    }
}
