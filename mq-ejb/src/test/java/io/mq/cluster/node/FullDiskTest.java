package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader with a full disk must give up leadership, or it would block publishing for nodes that have space. */
@Tag("slow")
class FullDiskTest {

    @TempDir
    private Path directory;

    @Test
    void leadershipMovesOffNodeWithFullDisk() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.startWithFullDisk("n1", directory.resolve("n1"));
            for (String nodeId : List.of("n2", "n3")) {
                cluster.start(nodeId, directory.resolve(nodeId));
            }
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> everyNodeVotes(cluster)
                            && !leader(cluster).orElseThrow().equals("n1"));
            cluster.publish("there is room");
            assertThat(cluster.node("n1").broker().cluster().transfer("0", "n1"))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining("node 'n1' has a full or slow disk");
            stoppingLeaderHandsOverToTheNodeWithDiskSpace(cluster);
            onlyDeletionsSucceedWhileTheMajorityNeedsTheFullNode(cluster);
        }
    }

    private static void stoppingLeaderHandsOverToTheNodeWithDiskSpace(LocalCluster cluster) throws IOException {
        String stopped = cluster.leaderId(0);
        String other = stopped.equals("n2") ? "n3" : "n2";
        cluster.stop(stopped);
        Optional<String> next = await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> leader(cluster), leader -> leader.isPresent() && !leader.equals(Optional.of(stopped)));
        assertThat(next).hasValue(other);
    }

    private static void onlyDeletionsSucceedWhileTheMajorityNeedsTheFullNode(LocalCluster cluster) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThatThrownBy(
                                () -> LocalCluster.publish(cluster.leader().broker(), "too much"))
                        .hasMessageContaining("the disk of node 'n1' is full"));
        assertThat(cluster.leader().broker().topics().delete("orders")).succeedsWithin(SOON);
    }

    private static boolean everyNodeVotes(LocalCluster cluster) {
        return cluster.describe().shards().get(0).replicas().size() == 3;
    }

    private static Optional<String> leader(LocalCluster cluster) {
        return cluster.describe().shards().get(0).leader();
    }
}
