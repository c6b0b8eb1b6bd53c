package io.mq.system;

import static io.mq.system.ExpectedStatuses.outage;
import static io.mq.system.RecordingCall.soon;

import io.grpc.Status.Code;
import io.mq.proto.DeleteConsumerGroupRequest;
import io.mq.proto.DeleteTopicRequest;
import io.mq.proto.ListConsumerGroupsRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.TopicSummary;
import io.mq.testkit.process.AtExit;
import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A single node that all test classes in one JVM share, because starting a node takes longer than most test classes.
 * Each class begins with a running node that has no topics or groups. If a test stops or kills the node,
 * {@code running()} restarts it with the same data and ports.
 *
 * <p>The node's log is {@code server.err} in a directory {@code target/shared-server…}.
 */
public final class SharedServer implements BeforeAllCallback, AfterAllCallback {

    static final int MESSAGE_BYTES_MAX = 100_000;

    /**
     * A configuration file that is deliberately hard to parse, as users' files can be. It has a BOM, CRLF, quotes, a
     * variable, and a name that needs escaping in a URL. {@link RestartIT} checks that the node uses the configured
     * directory.
     */
    private static final String CONFIGURATION = "\uFEFFmq.data-dir = \"${PLACE}/Größe & mehr %20\"\r\n";

    private static ServerOptions options;
    private static int httpPort;
    private static ServerProcess process;

    /** Starts the node unless it is already running. */
    public static ServerProcess running() throws IOException {
        if (process == null || !process.isAlive()) {
            launch();
        }
        process.awaitReady();
        return process;
    }

    /** Launches the node without waiting until it is ready. The previous process must have exited. */
    static ServerProcess launch() throws IOException {
        process = ServerProcess.launch(options);
        return process;
    }

    static ServerOptions options() {
        return options;
    }

    public static String kafkaAddress() {
        return options.kafkaAddress();
    }

    public static int httpPort() {
        return httpPort;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (options == null) {
            configure(Files.createTempDirectory(Path.of("target"), "shared-server")
                    .toAbsolutePath());
            // Kill the node in a shutdown hook. Registering it in JUnit's root store would kill it too early: with
            // several forks, Failsafe closes that store after each test class.
            AtExit.run("kill-shared-server", () -> process.kill());
        }
        running();
    }

    private static void configure(Path directory) throws IOException {
        Files.writeString(directory.resolve("mq.properties"), CONFIGURATION);
        httpPort = Ports.free();
        options = ServerOptions.in(directory)
                .withArguments(
                        "--addr", "127.0.0.1:" + Ports.free(),
                        "--http-addr", "127.0.0.1:" + httpPort,
                        "--config", "mq.properties")
                .withKafka()
                .with("mq.kafka.fetch-compression", "producer")
                .launchedBy(List.of("env", "LC_ALL=C.UTF-8", "PLACE=" + directory, "MQ_DATA_DIR="))
                .with("mq.limits.message-bytes-max", Integer.toString(MESSAGE_BYTES_MAX));
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        try (TestClient client = new TestClient(running().grpcAddress())) {
            // Retry, because a group cannot be deleted until the node has noticed that its members are gone.
            soon().ignoreExceptionsMatching(outage(Code.FAILED_PRECONDITION, Code.NOT_FOUND, Code.ABORTED))
                    .until(() -> {
                        deleteTopicsAndGroups(client);
                        return true;
                    });
        }
    }

    private static void deleteTopicsAndGroups(TestClient client) {
        for (TopicSummary topic : client.calls()
                .listTopics(ListTopicsRequest.getDefaultInstance())
                .getTopicsList()) {
            client.calls()
                    .deleteTopic(DeleteTopicRequest.newBuilder()
                            .setName(topic.getName())
                            .build());
        }
        for (String group : client.calls()
                .listConsumerGroups(ListConsumerGroupsRequest.getDefaultInstance())
                .getConsumerGroupsList()) {
            client.calls()
                    .deleteConsumerGroup(DeleteConsumerGroupRequest.newBuilder()
                            .setConsumerGroup(group)
                            .build());
        }
    }
}
