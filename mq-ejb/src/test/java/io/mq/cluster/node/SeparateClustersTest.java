package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SeparateClustersTest {

    @Test
    void nodesThatHaveFormedAClusterEachReportTheOther(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.hide("n1", "n2");
            cluster.hide("n2", "n1");
            for (String nodeId : List.of("n1", "n2")) {
                LocalCluster.storeOnStandaloneNode(directory.resolve(nodeId), List.of(nodeId));
                cluster.start(nodeId, directory.resolve(nodeId));
                await().atMost(SOON).until(cluster.node(nodeId).clusterNode()::isMember);
            }

            cluster.revealAll();

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(cluster.node("n1")
                                    .broker()
                                    .status()
                                    .health()
                                    .problems())
                            .anyMatch(problem -> problem.contains("node 'n2' belongs to another cluster")));
        }
    }
}
