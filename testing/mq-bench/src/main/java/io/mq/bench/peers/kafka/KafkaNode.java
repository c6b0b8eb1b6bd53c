package io.mq.bench.peers.kafka;

import io.mq.bench.peers.broker.BrokerProcess;
import io.mq.bench.process.CleanupStack;
import io.mq.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A Kafka process that acts as both broker and controller. The Kafka broker's jars are in a separate directory, and
 * only Kafka processes load them.
 *
 * @param id the node ID, starting at 1
 * @param directory the directory for the node's configuration and data
 * @param port the port for clients and other brokers
 */
record KafkaNode(int id, Path directory, int port, int controllerPort) {

    /** The JVM options that {@code kafka-server-start.sh} uses. */
    static final List<String> JVM = List.of(
            "-Xms1g",
            "-Xmx1g",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent");

    private static final String LIBRARIES_PROPERTY = "mq.bench.kafka-lib";

    /** An arbitrary cluster ID. Kafka requires 16 bytes in base64. */
    private static final String CLUSTER_ID = "bXEtYmVuY2gtcGVlcnMtMQ";

    static Path libraries() {
        return Path.of(System.getProperty(LIBRARIES_PROPERTY, "testing/mq-bench-kafka/target/lib"))
                .toAbsolutePath();
    }

    /** Defines a node that uses free ports and its own subdirectory of {@code parent}. */
    static KafkaNode choose(int id, Path parent) {
        return new KafkaNode(id, parent.resolve("n" + id), Ports.free(), Ports.free());
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Returns this node's entry for {@code controller.quorum.voters}. */
    String voter() {
        return "%d@127.0.0.1:%d".formatted(id, controllerPort);
    }

    private Path file() {
        return directory.resolve("server.properties");
    }

    /**
     * Writes the node's configuration and starts Kafka's storage format tool, without waiting for it to finish.
     *
     * @param settings the settings shared by all nodes
     */
    BrokerProcess format(List<KafkaNode> all, Map<String, String> settings, CleanupStack cleanup) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(file(), print(properties(all, settings)));
        return launch(
                List.of(), cleanup, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file().toString());
    }

    /** Starts the node without waiting for it to be ready. */
    BrokerProcess launch(List<String> launcher, CleanupStack cleanup) throws IOException {
        return launch(launcher, cleanup, "kafka.Kafka", file().toString());
    }

    private BrokerProcess launch(List<String> launcher, CleanupStack cleanup, String mainClass, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(JVM);
        command.add("-cp");
        command.add(libraries().resolve("*").toString());
        command.add(mainClass);
        command.addAll(List.of(arguments));
        return cleanup.register(() -> BrokerProcess.launch(directory, launcher, command));
    }

    private Map<String, String> properties(List<KafkaNode> all, Map<String, String> settings) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("process.roles", "broker,controller");
        properties.put("node.id", Integer.toString(id));
        properties.put(
                "controller.quorum.voters", all.stream().map(KafkaNode::voter).collect(Collectors.joining(",")));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put(
                "listeners", "PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d".formatted(port, controllerPort));
        properties.put("log.dirs", directory.resolve("data").toString());
        properties.putAll(settings);
        return properties;
    }

    private static String print(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(property -> property.getKey() + "=" + property.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
