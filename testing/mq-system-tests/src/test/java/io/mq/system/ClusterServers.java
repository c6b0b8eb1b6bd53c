package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The configuration and processes of a local three-node cluster. No node runs until the test launches it. */
final class ClusterServers implements AutoCloseable {

    /**
     * The timeout for waits on the cluster. Servers that start together on two cores take half a minute each, and
     * longer while other tests run.
     */
    static final Duration SOON = Duration.ofMinutes(4);

    static final int SIZE = 3;

    /** The election timeout. The default is shorter and would cause spurious elections on a loaded machine. */
    private static final String ELECTION_TIMEOUT = "2s";

    private final List<ServerOptions> options = new ArrayList<>();
    private final List<ServerProcess> servers = new ArrayList<>();

    /** Configures the nodes, and appends {@code arguments} to the command line of each. */
    ClusterServers(Path directory, String... arguments) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            ports.add(Ports.freeInARow(2));
        }
        String seeds =
                String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
        for (int i = 0; i < SIZE; i++) {
            // Choose fixed ports instead of port 0, so that a node keeps its addresses across restarts.
            List<String> own = List.of(
                    "--addr", "127.0.0.1:" + Ports.free(),
                    "--http-addr", "127.0.0.1:" + Ports.free(),
                    "--data-dir", "data",
                    "--node-id", "n" + i,
                    "--cluster-addr", "127.0.0.1:" + ports.get(i),
                    "--cluster-seeds", seeds);
            options.add(ServerOptions.in(directory.resolve("n" + i))
                    .with("mq.cluster.election-timeout", ELECTION_TIMEOUT)
                    .withArguments(
                            Stream.concat(own.stream(), Stream.of(arguments)).toArray(String[]::new)));
        }
    }

    ServerOptions options(int number) {
        return options.get(number);
    }

    /** Changes a setting of a node, for its next start. */
    void set(int number, String key, String value) {
        options.set(number, options.get(number).with(key, value));
    }

    ServerProcess launch(int number) throws IOException {
        ServerProcess launched = ServerProcess.launch(options.get(number));
        servers.add(launched);
        return launched;
    }

    static void awaitMember(ServerProcess server) throws IOException {
        server.awaitReady();
        try (RestClient rest = new RestClient(server.httpUrl())) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(rest.get("/health/ready"))
                            .satisfies(health -> assertThat(health.statusCode())
                                    .as("%s%n%s", health.body(), server.errors())
                                    .isEqualTo(200)));
        }
    }

    /** Kills all running servers. */
    @Override
    public void close() {
        servers.forEach(ServerProcess::kill);
    }
}
