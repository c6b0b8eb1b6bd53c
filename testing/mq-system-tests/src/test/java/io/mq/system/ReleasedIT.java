package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static io.mq.system.ReleaseCompatibility.NEWEST;
import static io.mq.system.ReleaseCompatibility.RELEASES;
import static io.mq.system.ReleaseCompatibility.assertKept;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.TestShell;
import io.mq.proto.Message;
import io.mq.proto.Settlement.Action;
import io.mq.proto.TopicDescription;
import io.mq.system.released.Addresses;
import io.mq.system.released.Promises;
import io.mq.system.released.ReleaseInspector;
import io.mq.system.released.RestNode;
import io.mq.system.released.StoreAndMessagingChecks;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this version reads all data of the released versions and keeps their interfaces compatible. The nodes
 * that open the newest release's data are compared with every release. Its single node is a real server, and all others
 * run in this JVM.
 */
class ReleasedIT {

    /** The only metric that a node in this JVM lacks. */
    private static final String LAUNCHER_METRIC = "jvm_memory_pool_allocated_bytes_total";

    @TempDir
    private Path work;

    private ReleaseInspector inspectorOf(String release) {
        return new ReleaseInspector(ReleaseCompatibility.recordOf(release), work);
    }

    static List<String> olderReleases() {
        return RELEASES.subList(0, RELEASES.size() - 1);
    }

    private static void assertWorkContinues(String release, Addresses node) throws Exception {
        if (release.equals("0.2.0")) {
            assertQueuesWorkOnOldTopics(node);
            return;
        }
        assertStoredQueueResumes(node);
        if (!release.equals("0.3.0")) {
            StoreAndMessagingChecks.assertUsableAcrossTheUpgrade(node, release.equals(NEWEST));
        }
    }

    private static void assertStoredQueueResumes(Addresses node) {
        try (TestClient client = new TestClient(node.grpc())) {
            TestQueue queue = new TestQueue(() -> client, "jobs-1", "workers-1");
            List<Message> received = new ArrayList<>();
            soon().untilAsserted(() -> {
                received.addAll(queue.receive());
                assertThat(received)
                        .extracting(message -> message.getPayload().toStringUtf8())
                        .containsExactlyInAnyOrder("job 5", "job 6", "job 7");
            });
        }
    }

    private static void assertQueuesWorkOnOldTopics(Addresses node) {
        try (TestClient client = new TestClient(node.grpc())) {
            TestQueue queue = new TestQueue(() -> client, "orders", "workers");
            List<Message> oldDeadLetters = queue.deadLetters(0);

            TopicDescription topic = queue.describeTopic();
            List<Message> rejected = new ArrayList<>();
            soon().untilAsserted(() -> {
                Map<Boolean, List<Message>> byFirst = queue.receive().stream()
                        .collect(Collectors.partitioningBy(message -> message.getOffset() == 0));
                queue.settle(byFirst.get(true), Action.REJECT);
                queue.settle(byFirst.get(false), Action.ACK);
                rejected.addAll(byFirst.get(true));
                queue.assertDrained(topic.getMessages() - topic.getPartitionsCount(), topic.getPartitionsCount());
            });

            // In the old data, the source topic has three partitions but its dead-letter topic has only one. The old
            // dead letters must be kept, and a message rejected in partition N must now go to dead-letter partition N.
            assertThat(queue.deadLetters(0)).hasSize(oldDeadLetters.size() + 1).containsAll(oldDeadLetters);
            assertThat(rejected)
                    .allSatisfy(message -> assertThat(queue.deadLetters(message.getPartition()))
                            .last()
                            .returns(message.getKey(), Message::getKey)
                            .returns(message.getPayload(), Message::getPayload));
        }
    }

    /** Compares everything with the newest release, and the named file with the older ones. */
    private static void assertKeptSinceEveryRelease(Map<String, Promises> found, String file) throws IOException {
        assertKept(NEWEST, found);
        for (String release : olderReleases()) {
            assertKept(release, Map.of(file, found.get(file)));
        }
    }

    private static void assertMetricsKept(Promises found, Predicate<String> isChecked) throws IOException {
        for (String release : RELEASES) {
            assertKept(release, Map.of("metrics.txt", found), isChecked);
        }
    }

    @Test
    void singleServerKeepsTheNewestDataAndTheInterfacesOfEveryRelease() throws Exception {
        ReleaseInspector inspector = inspectorOf(NEWEST);
        ServerOptions options = inspector.singleNode();
        TestShell mq = TestShell.in(work, "");
        try (ServerProcess server = ServerProcess.start(options)) {
            Addresses node = Addresses.of(server, options);
            assertKeptSinceEveryRelease(inspector.inspectSingleNode(node), "rest.txt");
            assertKeptSinceEveryRelease(
                    inspector.inspectCommands(
                            node, Optional.of(arguments -> mq.run(arguments).ok())),
                    "commands.txt");
            assertWorkContinues(NEWEST, node);
            assertMetricsKept(ReleaseInspector.metrics(node, LAUNCHER_METRIC), LAUNCHER_METRIC::equals);
        }
    }

    @Test
    void clusterNodeKeepsTheNewestDataAndTheInterfacesOfEveryRelease() throws Exception {
        ReleaseInspector inspector = inspectorOf(NEWEST);
        try (RestNode running = RestNode.start(inspector.clusterNode())) {
            Addresses node = running.addresses();
            assertKept(NEWEST, ReleaseInspector.inspectKafka(node));
            Map<String, Promises> found = new HashMap<>(inspector.inspectClusterNode(node));
            assertMetricsKept(found.remove("metrics.txt"), metric -> !metric.equals(LAUNCHER_METRIC));
            assertKeptSinceEveryRelease(found, "cluster-rest.txt");
            assertWorkContinues(NEWEST, node);
        }
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    void singleNodeKeepsDataAndApi(String release) throws Exception {
        ReleaseInspector inspector = inspectorOf(release);
        try (RestNode node = RestNode.start(inspector.singleNode())) {
            assertKept(
                    release,
                    inspector.inspectSingleNode(node.addresses()),
                    request -> !request.startsWith("GET /health/"));
            TestShell.in(work, "")
                    .run("cluster describe --url " + node.addresses().url())
                    .ok();
            assertWorkContinues(release, node.addresses());
        }
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    void clusterNodeKeepsDataAndApi(String release) throws Exception {
        ReleaseInspector inspector = inspectorOf(release);
        try (RestNode node = RestNode.start(inspector.clusterNode())) {
            Map<String, Promises> found = new HashMap<>(inspector.inspectClusterNode(node.addresses()));
            // The tests of the newest data compare every release's metrics.
            found.remove("metrics.txt");
            assertKept(release, found);
            assertWorkContinues(release, node.addresses());
        }
    }

    @Test
    void singleNodeOfVersion020BecomesAClusterWithAllData() throws Exception {
        try (RestNode node = RestNode.start(inspectorOf("0.2.0").grownNode())) {
            assertKept("0.2.0", ReleaseInspector.inspectGrownNode(node.addresses()));
            assertWorkContinues("0.2.0", node.addresses());
        }
    }
}
