package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.core.message.PartitionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an empty node that forms a cluster with a formerly standalone node and fetches its messages. */
@Tag("slow")
class InitialRaftSnapshotTest {

    @Test
    void fetchIsRateLimitedAndPostponesSearchesForCopies(@TempDir Path directory) throws IOException {
        LocalCluster.storeOnStandaloneNode(directory.resolve("n1"), Collections.nCopies(10, "x".repeat(400 << 10)));
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.start("n1", directory.resolve("n1"));
            cluster.startThrottled("n2", directory.resolve("n2"), 1 << 20);
            ClusterNode node = cluster.node("n2").clusterNode();
            await().atMost(SOON).until(() -> bytesFetched(node) > 0);
            long begunNanos = System.nanoTime();
            assertThatThrownBy(() -> cluster.ask("n2", new NodeRequest.ReadSegment("0", new PartitionId(1, 0), 0, 0)))
                    .hasMessageContaining("installing a Raft snapshot");
            await().atMost(SOON).until(() -> bytesFetched(node) > 3 << 20);
            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isGreaterThan(Duration.ofSeconds(1));
            await().atMost(SOON).until(node::isMember);
        }
    }

    @Test
    void failingFetchesDoNotKeepTheSenderFromFreeingSpace(@TempDir Path directory) throws IOException {
        LocalCluster.storeOnStandaloneNode(directory.resolve("n1"), List.of("deleted"));
        Path topic = directory.resolve("n1/shards/0/topics/orders-1");
        assertThat(topic).exists();
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.refuseRequests(NodeRequest.ReadSnapshot.class::isInstance);
            cluster.start("n1", directory.resolve("n1"));
            cluster.start("n2", directory.resolve("n2"));
            await().atMost(SOON)
                    .until(() -> cluster.node("n2").broker().status().health().problems().stream()
                            .anyMatch(problem -> problem.contains("cannot install a Raft snapshot")));

            cluster.node("n1").broker().topics().delete("orders").join();

            await().atMost(SOON).until(() -> Files.notExists(topic));
        }
    }

    private static long bytesFetched(ClusterNode node) {
        return node.statistics().shards().get(0).snapshotBytesReceived();
    }
}
