package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an empty node that forms a cluster with a formerly standalone node and fetches its messages. */
@Tag("slow")
class InitialRaftSnapshotTest {

    @Test
    void snapshotFetchIsRateLimited(@TempDir Path directory) throws IOException {
        LocalCluster.storeOnStandaloneNode(directory.resolve("n1"), Collections.nCopies(10, "x".repeat(400 << 10)));
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.start("n1", directory.resolve("n1"));
            cluster.startThrottled("n2", directory.resolve("n2"), 1 << 20);
            ClusterNode node = cluster.node("n2").clusterNode();
            await().atMost(SOON).until(() -> bytesFetched(node) > 0);
            long begunNanos = System.nanoTime();
            await().atMost(SOON).until(() -> bytesFetched(node) > 3 << 20);
            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isGreaterThan(Duration.ofSeconds(1));
            await().atMost(SOON).until(node::isMember);
        }
    }

    private static long bytesFetched(ClusterNode node) {
        return node.statistics().shards().get(0).snapshotBytesReceived();
    }
}
