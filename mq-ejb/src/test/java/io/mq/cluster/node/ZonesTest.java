package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.BrokerStatus;
import io.mq.core.cluster.ClusterDescription.Replica;
import io.mq.core.cluster.ClusterDescription.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ZonesTest {

    @Test
    void clusterInTwoZonesIsReadyButWarnsUntilThirdZoneGetsAVote(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.of("a1", "a2", "b1", "b2")) {
            for (String nodeId : List.of("a1", "a2", "b1", "b2")) {
                cluster.set("mq.cluster.zone", nodeId.substring(0, 1));
                cluster.start(nodeId, directory.resolve(nodeId));
            }
            String observer = await().atMost(SOON)
                    .until(() -> observers(cluster), found -> !found.isEmpty())
                    .get(0);
            BrokerStatus status =
                    cluster.node(observer.equals("a1") ? "a2" : "a1").broker().status();
            await().atMost(SOON).untilAsserted(() -> {
                assertThat(status.warnings()).anyMatch(text -> text.contains("majority of the voters"));
                assertThat(status.health().isReady()).isTrue();
            });

            cluster.stop(observer);
            cluster.set("mq.cluster.zone", "c");
            cluster.start(observer, directory.resolve(observer));

            await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(() -> {
                assertThat(status.warnings()).isEmpty();
                assertThat(observers(cluster)).hasSize(1).doesNotContain(observer);
                assertThat(cluster.describe().nodes())
                        .extracting(node -> node.addresses().zone())
                        .containsOnly("a", "b", "c");
            });
        }
    }

    private static List<String> observers(LocalCluster cluster) {
        return cluster.shard(0).replicas().stream()
                .filter(replica -> replica.role() == Role.OBSERVER)
                .map(Replica::nodeId)
                .toList();
    }
}
