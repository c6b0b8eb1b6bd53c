package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static io.mq.system.ReleaseCompatibility.assertKept;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.cli.TestShell;
import io.mq.proto.Message;
import io.mq.proto.Settlement.Action;
import io.mq.proto.TopicDescription;
import io.mq.system.released.ReleaseInspector;
import io.mq.system.released.StoreAndMessagingChecks;
import io.mq.testkit.process.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that this version reads all data of the released versions and keeps their interfaces compatible. */
class ReleasedIT {

    @TempDir
    private Path work;

    private ReleaseInspector of(String release) {
        TestShell mq = TestShell.in(work, "");
        return new ReleaseInspector(ReleaseCompatibility.recordOf(release), work)
                .withCliHelp(arguments -> mq.run(arguments).ok());
    }

    private ReleaseInspector of020() {
        return of("0.2.0").then(ReleasedIT::assertQueuesWorkOnceTheUpgradeIsFinished);
    }

    private ReleaseInspector of030() {
        return of("0.3.0").then(ReleasedIT::assertStoredQueueResumes);
    }

    private ReleaseInspector of040() {
        return of("0.4.0").then(server -> {
            assertStoredQueueResumes(server);
            StoreAndMessagingChecks.assertUsableAcrossTheUpgrade(server, 8);
        });
    }

    private static void assertStoredQueueResumes(ServerProcess server) {
        try (TestClient client = new TestClient(server.grpcAddress())) {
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

    private static void assertQueuesWorkOnceTheUpgradeIsFinished(ServerProcess server) {
        try (TestClient client = new TestClient(server.grpcAddress());
                RestClient rest = new RestClient(server.httpUrl())) {
            TestQueue queue = new TestQueue(() -> client, "orders", "workers");
            assertThatThrownBy(queue::receive)
                    .hasMessageStartingWith("FAILED_PRECONDITION")
                    .hasMessageContaining("upgrade");
            List<Message> oldDeadLetters = queue.deadLetters(0);
            soon().until(() -> rest.json("POST", "/api/v1/cluster/upgrade", "").statusCode(), status -> status == 200);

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

    @Test
    void singleNodeKeepsDataAndApiOfVersion020() throws Exception {
        assertKept("0.2.0", of020().singleNode());
    }

    @Test
    void singleNodeOfVersion020BecomesAClusterWithAllData() throws Exception {
        assertKept("0.2.0", of020().grownNode());
    }

    @Test
    void clusterNodeKeepsDataAndApiOfVersion020() throws Exception {
        assertKept("0.2.0", of020().clusterNode());
    }

    @Test
    void singleNodeKeepsQueuesUsersAndEncryptedDataOfVersion030() throws Exception {
        assertKept("0.3.0", of030().singleNode());
    }

    @Test
    void clusterNodeKeepsQueuesUsersAndEncryptedDataOfVersion030() throws Exception {
        assertKept("0.3.0", of030().clusterNode());
    }

    @Test
    void singleNodeKeepsStoreTransactionsAndSubscriptionsOfVersion040() throws Exception {
        assertKept("0.4.0", of040().singleNode());
    }

    @Test
    void clusterNodeKeepsStoreTransactionsAndSubscriptionsOfVersion040() throws Exception {
        assertKept("0.4.0", of040().clusterNode());
    }
}
