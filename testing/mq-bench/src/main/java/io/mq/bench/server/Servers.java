package io.mq.bench.server;

import io.mq.bench.process.CleanupStack;
import io.mq.bench.process.Polling;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Cluster.Feature;
import io.mq.testkit.cluster.LoopbackNetwork;
import io.mq.testkit.cluster.StuckException;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Starts the mq servers of a benchmark, and waits until they are ready. A {@link CleanupStack} stops them. */
public final class Servers {

    /** Three application servers need a minute to start on two cores, and longer under load. */
    private static final Duration READY_LIMIT = Duration.ofMinutes(5);

    private Servers() {}

    /**
     * Returns the options of {@code ./mq server}.
     *
     * @param jar the server of another build, or empty for this build's
     */
    public static ServerOptions shipped(Path directory, Optional<Path> jar) {
        ServerOptions options = ServerOptions.in(directory).asShipped();
        return jar.map(options::withJar).orElse(options);
    }

    public static ServerProcess start(ServerOptions options, CleanupStack cleanup) throws IOException {
        ServerProcess server = cleanup.register(() -> ServerProcess.launch(options));
        server.awaitReady();
        return server;
    }

    /** @param nodes 1 starts a node without clustering */
    public static Cluster startNodes(ServerOptions options, int nodes, Set<Feature> features, CleanupStack cleanup)
            throws IOException {
        Cluster cluster = cleanup.register(() -> {
            try {
                return Cluster.launch(options, new LoopbackNetwork(), nodes, features);
            } catch (InterruptedException e) {
                throw Polling.interrupted("starting a cluster");
            }
        });
        try {
            cluster.awaitReady(READY_LIMIT);
            return cluster;
        } catch (StuckException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            throw Polling.interrupted("starting a cluster");
        }
    }
}
