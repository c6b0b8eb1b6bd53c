package io.mq.bench.peers.nats;

import io.mq.bench.peers.broker.BrokerProcess;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.broker.Topology;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.process.Polling;
import io.mq.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts a single NATS node or a NATS cluster, with JetStream enabled. */
final class NatsServer {

    private static final String LOOPBACK = "127.0.0.1";

    private NatsServer() {}

    /**
     * The ID and ports of a node.
     *
     * @param id the node ID, starting at 1
     * @param clusterPort the port that other nodes connect to
     */
    private record Node(int id, int port, int clusterPort) {

        String route() {
            return "nats://%s:%d".formatted(LOOPBACK, clusterPort);
        }
    }

    static RunningBroker start(Path executable, Path directory, Topology topology, CleanupStack cleanup)
            throws IOException {
        List<Node> nodes = IntStream.rangeClosed(1, topology.nodes())
                .mapToObj(id -> new Node(id, Ports.free(), Ports.free()))
                .toList();
        List<BrokerProcess> processes = new ArrayList<>();
        for (Node node : nodes) {
            Path own = Files.createDirectory(directory.resolve("n" + node.id()));
            List<String> command = command(executable, own, node);
            if (topology.isCluster()) {
                command.addAll(joining(node, nodes));
            }
            processes.add(cleanup.register(() -> BrokerProcess.launch(own, List.of(), command)));
        }
        for (int i = 0; i < nodes.size(); i++) {
            processes.get(i).awaitPort(nodes.get(i).port());
        }
        RunningBroker broker = new RunningBroker(
                nodes.stream().map(node -> LOOPBACK + ":" + node.port()).toList(),
                processes.stream().map(BrokerProcess::pid).toList());
        if (topology.isCluster()) {
            awaitJetStream(broker.addresses());
        }
        return broker;
    }

    /**
     * Waits until JetStream works, by retrying to create a stream. An open port is not enough, because nodes accept
     * connections before they have formed a cluster and elected a leader.
     */
    private static void awaitJetStream(List<String> addresses) throws IOException {
        try (NatsBrokerClient client = new NatsBrokerClient(addresses, 1)) {
            Polling.await("JetStream", () -> {
                try {
                    client.createTopic("ready");
                    return true;
                } catch (IOException notYet) {
                    return false;
                }
            });
        }
    }

    private static List<String> command(Path executable, Path directory, Node node) {
        return new ArrayList<>(List.of(
                executable.toString(),
                "--addr",
                LOOPBACK,
                "--port",
                Integer.toString(node.port()),
                "--jetstream",
                "--store_dir",
                directory.resolve("data").toString()));
    }

    private static List<String> joining(Node node, List<Node> all) {
        return List.of(
                "--name",
                "n" + node.id(),
                "--cluster_name",
                "mq-bench",
                "--cluster",
                node.route(),
                "--routes",
                all.stream()
                        .filter(other -> !other.equals(node))
                        .map(Node::route)
                        .collect(Collectors.joining(",")));
    }
}
