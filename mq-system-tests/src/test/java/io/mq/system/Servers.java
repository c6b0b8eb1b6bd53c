package io.mq.system;

import static org.awaitility.Awaitility.await;

import io.mq.client.MqClient;
import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** The nodes that the tests of a class share, with a client for each. */
final class Servers implements AutoCloseable {

    private final List<ServerProcess> processes;
    private final List<TestClient> clients;

    private Servers(List<ServerProcess> processes) {
        this.processes = processes;
        this.clients = processes.stream()
                .map(server -> new TestClient(server.grpcAddress()))
                .toList();
    }

    static Servers single(Path directory) throws IOException {
        return new Servers(List.of(ServerProcess.start(ServerOptions.in(directory))));
    }

    /** Three nodes, of which the last leads nothing and the others as much as each other. */
    static Servers cluster(Path directory, int shards) throws IOException {
        ClusterServers cluster = new ClusterServers(directory, "--cluster-shards", Integer.toString(shards));
        try {
            List<ServerProcess> launched = List.of(cluster.launch(0), cluster.launch(1), cluster.launch(2));
            for (ServerProcess server : launched) {
                ClusterServers.awaitMember(server);
            }
            Servers servers = new Servers(launched);
            servers.order("upgrade");
            servers.order("nodes/n2/drain");
            await().atMost(ClusterServers.SOON)
                    .during(Duration.ofSeconds(2))
                    .until(
                            () -> List.of(servers.led(0), servers.led(1)),
                            led -> led.get(0) + led.get(1) == shards && Math.abs(led.get(0) - led.get(1)) <= 1);
            return servers;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private void order(String path) {
        await().atMost(ClusterServers.SOON)
                .until(() -> rest(0).json("POST", "/api/v1/cluster/" + path, "").statusCode(), status -> status == 200);
    }

    /** How many shards a node leads. */
    private long led(int node) throws IOException, InterruptedException {
        return Pattern.compile("\"leader\":\"n%d\"".formatted(node))
                .matcher(rest(0).get("/api/v1/cluster").body())
                .results()
                .count();
    }

    int count() {
        return processes.size();
    }

    /** @param node counted round */
    TestClient client(int node) {
        return clients.get(node % count());
    }

    RestClient rest(int node) {
        return new RestClient(processes.get(node % count()).httpUrl());
    }

    MqClient javaClient(int node) {
        return MqClient.forAddresses(List.of(processes.get(node % count()).grpcAddress()))
                .build();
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
