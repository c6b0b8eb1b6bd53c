package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StartingNodeTest {

    @Test
    void onlyNodesThatHaveFinishedStartingAreGivenShards(@TempDir Path directory) throws IOException {
        List<String> nodes = List.of("n1", "n2", "n3");
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2", "n3")) {
            nodes.forEach(node -> cluster.beginStart(node, directory.resolve(node)));
            // A cold start elects leaders although no node is eligible.
            await().atMost(SOON)
                    .until(() -> nodes.stream()
                            .allMatch(node -> cluster.node(node).clusterNode().isReady()));

            cluster.finishStart("n2");
            awaitLeaders(cluster, "n2", "n2");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(
                                    cluster.node("n2").broker().cluster().transfer("0", "n3"))
                            .failsWithin(SOON)
                            .withThrowableThat()
                            .withMessageContaining("node 'n3' is not ready to lead: it is still starting"));

            cluster.finishStart("n3");
            awaitLeaders(cluster, "n2", "n3");
        }
    }

    @Test
    void transferIsJudgedByItsOutcomeInsteadOfTheLeadersReply(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            List.of("n1", "n2").forEach(node -> cluster.start(node, directory.resolve(node)));
            await().atMost(SOON).until(() -> cluster.node("n2").clusterNode().isReady());
            AtomicBoolean isRelaying = new AtomicBoolean();
            cluster.refuseRequests(request -> {
                if (!(request instanceof NodeRequest.HandOver) || isRelaying.getAndSet(true)) {
                    return false;
                }
                try {
                    cluster.ask(cluster.leaderId(0), request);
                    return true;
                } finally {
                    isRelaying.set(false);
                }
            });
            await().atMost(SOON).untilAsserted(() -> {
                String follower = cluster.leaderId(0).equals("n1") ? "n2" : "n1";
                assertThat(cluster.node("n1").broker().cluster().transfer("0", follower))
                        .succeedsWithin(SOON);
            });
        }
    }

    private static void awaitLeaders(LocalCluster cluster, String... nodes) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(List.of(cluster.leaderId(0), cluster.leaderId(1)))
                        .containsExactlyInAnyOrder(nodes));
    }
}
