package io.mq.bench.server;

import io.mq.bench.peers.broker.Leftovers;
import io.mq.client.MqClient;
import io.mq.system.process.Login;
import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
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
import java.util.stream.Stream;

/** One node as it ships, which a run may kill and start again. Closing leaves nothing of it, and neither does Ctrl-C. */
public final class OwnServer implements Closeable {

    /** Many times the interval between two checkpoints. */
    private static final Duration CHECKPOINT_PATIENCE = Duration.ofMinutes(2);

    private static final long POLL_MILLIS = 500;

    private final Leftovers leftovers = Leftovers.untilExit();
    private final ServerOptions options;
    private ServerProcess process;

    private OwnServer(ServerOptions options) {
        this.options = options;
    }

    /** @param jar of another version's server */
    public static OwnServer start(Optional<Path> jar) throws IOException {
        Path directory = Files.createTempDirectory("mq-bench");
        ServerOptions options = ServerOptions.in(directory).asShipped();
        OwnServer server = new OwnServer(jar.map(options::withJar).orElse(options));
        server.leftovers.<Closeable>own(() -> () -> Directories.delete(directory));
        server.launch();
        return server;
    }

    private void launch() throws IOException {
        process = leftovers.own(() -> ServerProcess.launch(options));
        process.awaitReady();
    }

    /** kill -9 and a start, on another port; answers the seconds until the server is ready. */
    public double restart() throws IOException {
        process.kill();
        long start = System.nanoTime();
        launch();
        return (System.nanoTime() - start) / 1e9;
    }

    public Endpoint endpoint() {
        return Endpoint.open(process.grpcAddress());
    }

    public long heapBytesAfterCollection() throws IOException {
        return ServerMemory.of(process, Login.NONE)
                .afterCollection()
                .orElseThrow(
                        () -> new IOException("the server's heap cannot be measured; run this with a JDK on Linux"))
                .heapBytes();
    }

    /** All series of this name together. */
    public double metric(String name) throws IOException {
        return MetricsPage.read(process.httpUrl(), Login.NONE).sum(name, "").orElse(0);
    }

    /** Waits for the next checkpoint, and answers how many seconds it took. */
    public double awaitCheckpoint() throws IOException, InterruptedException {
        double before = metric("mq_checkpoint_seconds_sum");
        try (MqClient client = endpoint().client()) {
            // No checkpoint is taken unless something has changed since the last one.
            client.admin().createTopic("checkpoint-" + UUID.randomUUID(), 1).join();
        }
        long start = System.nanoTime();
        while (System.nanoTime() - start < CHECKPOINT_PATIENCE.toNanos()) {
            double seconds = metric("mq_checkpoint_seconds_sum") - before;
            if (seconds > 0) {
                return seconds;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new IOException("the server has taken no checkpoint within " + CHECKPOINT_PATIENCE);
    }

    /** The size of the files in each directory of the server's data, by its name. */
    public Map<String, Long> diskBytes() {
        Map<String, Long> sizes = new TreeMap<>();
        for (File directory : options.dataDirectory().toFile().listFiles(File::isDirectory)) {
            sizes.put(directory.getName(), size(directory));
        }
        return sizes;
    }

    /** Files.walk would fail where the server deletes a file meanwhile. */
    private static long size(File file) {
        File[] inside = file.listFiles();
        return inside == null
                ? file.length()
                : Stream.of(inside).mapToLong(OwnServer::size).sum();
    }

    @Override
    public void close() throws IOException {
        leftovers.close();
    }
}
