package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.FAILED_REQUEST;
import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.loss.LossMonitor;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.broker.Broker;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that no longer replicates a shard must keep doing what the cluster still needs from it. */
@Tag("slow")
class PartialMemberTest {

    @TempDir
    private Path directory;

    @Test
    void coordinatorWithAClosedLogStillMovesLeaders() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            start(cluster, List.of("n1", "n2", "n3"));
            ClusterNode coordinator = cluster.node("n1").clusterNode();
            coordinator.data(0).freeze();
            await().atMost(SOON).until(() -> coordinator.problems().contains(LossMonitor.FROZEN));
            String leader = await().atMost(SOON).until(() -> cluster.leaderId(0), node -> !node.equals("n1"));

            cluster.ask(leader, new NodeRequest.SetDraining(true));

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(cluster.leaderId(0)).isNotIn("n1", leader));
        }
    }

    @Test
    void halfRemovedNodeKeepsVotingWhereTheMajorityNeedsIt() throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2")) {
            start(cluster, List.of("n1", "n2"));
            ClusterNode leaving = cluster.node("n2").clusterNode();
            cluster.ask("n2", new NodeRequest.SetDraining(true));

            removeSecondNode(cluster, "0");
            await().atMost(SOON).until(() -> !leaving.isReady());
            // The node checks every second whether it was removed.
            await().atMost(SOON).during(Duration.ofSeconds(3)).until(leaving::isMember);

            removeSecondNode(cluster, "1");
            await().atMost(SOON).until(() -> !leaving.isMember());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void forwardedWriteEndsWhenTheQuorumIsLostOrTheNodeStops(boolean stops) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2")) {
            start(cluster, List.of("n1", "n2"));
            cluster.ask("n2", new NodeRequest.SetDraining(true));
            await().atMost(SOON)
                    .during(Duration.ofSeconds(1))
                    .until(() -> cluster.leaderId(0).equals("n1"));
            Broker follower = cluster.node("n2").broker();
            AtomicInteger dropped = cluster.dropProposals();
            CompletableFuture<?> write = follower.topics().create("t", 1, TopicConfig.DEFAULTS);
            await().atMost(SOON).until(() -> dropped.get() > 0 || write.isDone());

            if (stops) {
                follower.drain();
            } else {
                for (int shard = 0; shard < 2; shard++) {
                    cluster.node("n1").clusterNode().data(shard).freeze();
                }
                cluster.hide("n1", "n2");
            }

            await().atMost(SOON).until(write::isDone);
        }
    }

    private void start(LocalCluster cluster, List<String> nodes) {
        nodes.forEach(node -> cluster.start(node, directory.resolve(node)));
        await().atMost(SOON)
                .until(() -> nodes.stream()
                        .map(node -> cluster.node(node).clusterNode())
                        .allMatch(node -> node.isMember() && node.isReady()));
    }

    private static void removeSecondNode(LocalCluster cluster, String shard) {
        await().atMost(SOON).ignoreExceptionsMatching(FAILED_REQUEST).until(() -> {
            ShardStatus status = NodeState.decode(cluster.ask("n1", new NodeRequest.AskState()))
                    .shard(shard)
                    .orElseThrow();
            status.voters().stream()
                    .filter(peer -> ClusterIdentity.nodeOf(peer).equals("n2"))
                    .forEach(peer -> cluster.ask("n1", new NodeRequest.Remove(shard, peer)));
            return status.voters().size() == 1 && status.isConfigurationCommitted();
        });
    }
}
