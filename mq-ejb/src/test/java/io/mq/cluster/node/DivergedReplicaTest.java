package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.core.broker.BrokerHealth;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterStatistics;
import io.mq.core.command.FeatureLevels;
import io.mq.core.file.NioDisk;
import io.mq.core.file.PropertiesFile;
import io.mq.core.state.AppliedChecksum;
import io.mq.core.state.table.StateImage;
import io.mq.ejb.derby.DerbyCheckpointStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests divergence detection by altering the checksum in one replica's checkpoint. */
@Tag("slow")
class DivergedReplicaTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void divergedReplicaIsReportedAndCannotLeadEvenAfterRestart() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.set("mq.checkpoint.interval", "1s");
            NODES.forEach(node -> cluster.start(node, directory.resolve(node)));
            cluster.publish("before");
            await().atMost(SOON)
                    .ignoreExceptionsMatching(LocalCluster.FAILED_REQUEST)
                    .until(() -> {
                        cluster.ask(
                                cluster.leader().clusterNode().nodeId(),
                                new NodeRequest.RaiseLevel("0", FeatureLevels.NEWEST));
                        return NODES.stream()
                                .allMatch(
                                        node -> cluster.node(node).clusterNode().isMember());
                    });
            await().atMost(SOON).until(() -> statistics(cluster, "n3").confirmedIndex() > 0);

            cluster.stop("n3");
            changeChecksum(directory.resolve("n3"));
            cluster.start("n3", directory.resolve("n3"));
            cluster.publish("after");

            // The mismatch index is stable only once n3 reports that it has diverged, so wait for that report. Until
            // both healthy replicas have caught up, no checksum has a majority, and the index may still change.
            awaitBarred(cluster, "the replica of shard 0 has diverged");
            assertThat(statistics(cluster, "n3").mismatchIndex()).isPositive();
            String problem = "the replica of shard 0 has diverged: at index %d,"
                    .formatted(statistics(cluster, "n3").mismatchIndex());
            awaitBarred(cluster, problem);
            await().atMost(SOON).untilAsserted(() -> {
                assertThat(statistics(cluster, "n1").mismatchIndex()).isZero();
                assertThat(statistics(cluster, "n2").mismatchIndex()).isZero();
            });

            long term = statistics(cluster, "n1").term();
            String peer = PropertiesFile.read(new NioDisk(), directory.resolve("n3/cluster.properties"))
                    .getProperty("peer-id");
            // Transfer leadership to the diverged replica. The request can report a failure even though the transfer
            // happened, because the replica may step down before the old leader hears from it. A new term shows that
            // leadership has changed, so retry only while the term is the same.
            await().atMost(SOON)
                    .ignoreExceptionsMatching(LocalCluster.FAILED_REQUEST)
                    .until(() -> {
                        if (statistics(cluster, "n1").term() == term) {
                            cluster.ask(cluster.leader().clusterNode().nodeId(), new NodeRequest.HandOver("0", peer));
                        }
                        return true;
                    });
            await().atMost(SOON)
                    .until(() -> Stream.of("n1", "n2")
                            .map(node -> statistics(cluster, node))
                            .anyMatch(shard -> shard.role() == Role.LEADER && shard.term() > term));

            cluster.stopAll();
            cluster.start("n3", directory.resolve("n3"));
            awaitBarred(cluster, problem);
        }
    }

    private static ClusterStatistics.Shard statistics(LocalCluster cluster, String node) {
        return cluster.node(node).clusterNode().statistics().shards().get(0);
    }

    private static void awaitBarred(LocalCluster cluster, String problem) {
        await().atMost(SOON).untilAsserted(() -> {
            BrokerHealth health = cluster.node("n3").broker().status().health();
            assertThat(health.problems()).anyMatch(each -> each.startsWith(problem));
            assertThat(health.isReady()).isFalse();
        });
    }

    private static void changeChecksum(Path data) throws IOException {
        try (CheckpointStore store = DerbyCheckpointStore.open(data.resolve("checkpoint"))) {
            StateImage image = store.load();
            store.replace(image.withRow(
                    AppliedChecksum.TABLE, image.row(AppliedChecksum.TABLE).orElse(0L) + 1));
        }
    }
}
