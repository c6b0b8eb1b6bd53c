package io.mq.system;

import static org.awaitility.Awaitility.await;

import io.mq.client.MqClient;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The nodes that the tests of a class share, with a client for each. */
final class Servers implements AutoCloseable {

    private final List<ServerProcess> processes;
    private final List<TestClient> clients;
    private final List<ServerOptions> options;
    private final int shards;

    private Servers(List<ServerProcess> processes, List<ServerOptions> options, int shards) {
        this.processes = new ArrayList<>(processes);
        this.options = options;
        this.shards = shards;
        this.clients = processes.stream()
                .map(server -> new TestClient(server.grpcAddress()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    static Servers single(Path directory) throws IOException {
        ServerOptions options = ServerOptions.in(directory).withFixedGrpcPort();
        return new Servers(List.of(ServerProcess.start(options)), List.of(options), 1);
    }

    /**
     * Starts three nodes. The last node is drained, so it leads no shard. The other two share the leadership evenly.
     */
    static Servers cluster(Path directory, int shards) throws IOException {
        ClusterServers cluster = new ClusterServers(directory, "--cluster-shards", Integer.toString(shards));
        try {
            Servers servers = joined(cluster, cluster.launch(0), shards);
            servers.postClusterCommand("nodes/n2/drain");
            servers.awaitBalance();
            return servers;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /**
     * Grows a single node into a three-node cluster with one shard. The single node's data must be in the subdirectory
     * {@code n0}.
     */
    static Servers grown(Path directory) throws IOException {
        ClusterServers cluster = new ClusterServers(directory);
        try {
            ServerProcess first = cluster.launch(0);
            ClusterServers.awaitMember(first);
            return joined(cluster, first, 1);
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** Launches the other two nodes, and waits until all three are members. */
    private static Servers joined(ClusterServers cluster, ServerProcess first, int shards) throws IOException {
        List<ServerProcess> launched = List.of(first, cluster.launch(1), cluster.launch(2));
        for (ServerProcess server : launched) {
            ClusterServers.awaitMember(server);
        }
        Servers servers =
                new Servers(launched, List.of(cluster.options(0), cluster.options(1), cluster.options(2)), shards);
        servers.postClusterCommand("upgrade");
        return servers;
    }

    private void awaitBalance() {
        await().atMost(ClusterServers.SOON)
                .during(Duration.ofSeconds(2))
                .until(
                        () -> List.of(shardsLedBy(0), shardsLedBy(1)),
                        led -> led.get(0) + led.get(1) == shards && Math.abs(led.get(0) - led.get(1)) <= 1);
    }

    private void postClusterCommand(String path) {
        await().atMost(ClusterServers.SOON)
                .until(() -> rest(0).json("POST", "/api/v1/cluster/" + path, "").statusCode(), status -> status == 200);
    }

    /** Returns the number of shards that a node leads. */
    private long shardsLedBy(int node) throws IOException, InterruptedException {
        return Pattern.compile("\"leader\":\"n%d\"".formatted(node))
                .matcher(rest(0).get("/api/v1/cluster").body())
                .results()
                .count();
    }

    int count() {
        return processes.size();
    }

    /**
     * Returns the client of a node. The node number is taken modulo the node count, so {@code node + 1} is always
     * valid.
     */
    TestClient client(int node) {
        return clients.get(node % count());
    }

    RestClient rest(int node) {
        return new RestClient(httpUrl(node));
    }

    String httpUrl(int node) {
        return processes.get(node % count()).httpUrl();
    }

    MqClient javaClient(int node) {
        return MqClient.forAddresses(List.of(grpcAddress(node))).build();
    }

    String grpcAddress(int node) {
        return processes.get(node % count()).grpcAddress();
    }

    /** Returns a queue whose topic and group have the same name, and whose calls rotate through the nodes. */
    TestQueue queue(String name) {
        AtomicInteger next = new AtomicInteger();
        return new TestQueue(() -> client(next.getAndIncrement()), name, name);
    }

    /**
     * Returns a node's heap use after a full GC. The GC pause may cost the node its leadership, so this method also
     * waits until leadership is balanced again.
     */
    long liveHeapBytes(int node) throws IOException {
        long bytes = processes.get(node).liveHeapBytes();
        if (shards > 1) {
            awaitBalance();
        }
        return bytes;
    }

    /** Restarts a killed node, and waits until it leads its share of the shards. */
    void restart(int node) throws IOException {
        processes.set(node, ServerProcess.launch(options.get(node)));
        ClusterServers.awaitMember(processes.get(node));
        clients.set(node, new TestClient(grpcAddress(node))).close();
        if (shards > 1) {
            awaitBalance();
        }
    }

    void kill(int node) {
        processes.get(node).kill();
    }

    @Override
    public void close() {
        clients.forEach(TestClient::close);
        processes.forEach(ServerProcess::kill);
    }
}
