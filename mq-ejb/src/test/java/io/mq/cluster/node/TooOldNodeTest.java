package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.upgrade.TooOldException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that meet a node from before the previous release. */
@Tag("slow")
class TooOldNodeTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @Test
    void noClusterFormsBesideItAndAMemberGetsNoEntriesUntilItIsUpgraded(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.setTooOld(List.of("stray"));
            NODES.forEach(node -> cluster.start(node, directory.resolve(node)));
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(cluster.node("n1")
                                    .broker()
                                    .status()
                                    .health()
                                    .problems())
                            .contains(TooOldException.advice("stray"))
                            .anyMatch(problem -> problem.contains("this node waits until the nodes before")));

            cluster.setTooOld(List.of());
            await().atMost(SOON)
                    .until(() -> NODES.stream()
                            .map(node -> cluster.node(node).clusterNode())
                            .allMatch(node -> node.isMember() && node.isReady()));
            String leader = cluster.leaderId(0);
            String old = leader.equals("n3") ? "n2" : "n3";

            cluster.setTooOld(List.of(old));
            cluster.publish("unseen");
            await().atMost(SOON).until(() -> !cluster.node(old).clusterNode().isReady());
            long end = lastIndex(cluster, leader);
            assertThat(lastIndex(cluster, old)).isLessThan(end);

            cluster.setTooOld(List.of());
            await().atMost(SOON).until(() -> lastIndex(cluster, old) >= end);
        }
    }

    private static long lastIndex(LocalCluster cluster, String nodeId) throws IOException {
        return NodeState.decode(cluster.ask(nodeId, new NodeRequest.AskState()))
                .shard("0")
                .orElseThrow()
                .end()
                .index();
    }
}
