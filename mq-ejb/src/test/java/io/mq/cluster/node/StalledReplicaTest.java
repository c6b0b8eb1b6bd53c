package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.slowNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.history.LogEnd;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeInfos;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.broker.Broker;
import io.mq.core.file.DiskFile;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a node whose Raft log works, but whose disk hangs or fails when an entry is applied. */
@Execution(ExecutionMode.CONCURRENT)
class StalledReplicaTest {

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();

    private final class HangingDisk extends ForwardingDisk {

        HangingDisk() {
            super(new NioDisk());
        }

        @Override
        public DiskFile create(Path file) throws IOException {
            if (file.toString().contains("orders")) {
                diskAnswers.join();
            }
            return super.create(file);
        }
    }

    /** Starts three nodes, and returns the broker of n1, which has the faulty disk. */
    private Broker startThree(LocalCluster cluster) {
        cluster.start("n1", directory.resolve("n1"), new HangingDisk());
        cluster.start("n2", directory.resolve("n2"));
        cluster.start("n3", directory.resolve("n3"));
        await().atMost(SOON)
                .until(() -> List.of("n1", "n2", "n3").stream()
                        .allMatch(node -> cluster.node(node).clusterNode().isMember()));
        return cluster.node("n1").broker();
    }

    private static void assertFirstMayNotLead(LocalCluster cluster) {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(cluster.node("n2").broker().cluster().transfer("0", "n1"))
                                .failsWithin(SOON)
                                .withThrowableThat()
                                .withMessageContaining("is lagging, or has a failed replica"));
    }

    @Test
    void successorIsAHealthyCaughtUpVoter() {
        NodeInfo complete = NodeInfos.of("complete");
        List<NodeInfo> unsuitable = List.of(
                NodeInfos.of("leader"), NodeInfos.of("behind"), NodeInfos.of("observer"), complete.withFitness(false));
        ShardStatus status = new ShardStatus(
                true,
                1,
                Optional.of("leader.1"),
                Set.of("leader.1", "behind.1", "complete.1"),
                Set.of("observer.1"),
                true,
                new LogEnd(1, 100),
                Map.of("behind.1", 99L, "observer.1", 100L, "complete.1", 100L));

        assertThat(ReplicaMaintenance.successor(unsuitable, status)).isEmpty();
        assertThat(ReplicaMaintenance.successor(List.of(NodeInfos.of("behind"), complete), status))
                .contains(complete);
    }

    @Test
    @Tag("slow")
    void rejectsLeadershipTransferToFailedReplica() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            Broker failed = startThree(cluster);
            diskAnswers.completeExceptionally(new IOException("Input/output error"));
            cluster.publish("fails at the first node");
            await().atMost(SOON).until(() -> !failed.status().health().isLive());
            assertFirstMayNotLead(cluster);
        }
    }

    @Test
    @Tag("slow")
    void stalledReplicaIsNotReadyAndCannotLeadUntilItRecovers() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            Broker stalled = startThree(cluster);
            await().atMost(SOON)
                    .ignoreExceptionsMatching(slowNode())
                    .until(() -> stalled.cluster().transfer("0", "n1").join() != null);

            try {
                var first = CompletableFuture.runAsync(
                        () -> cluster.publish("hangs at the leader"), task -> new Thread(task).start());
                await().atMost(SOON)
                        .untilAsserted(
                                () -> assertThat(stalled.status().health().problems())
                                        .anyMatch(problem -> problem.contains("the replica of shard 0 has stalled")));
                assertThat(stalled.status().health().isReady()).isFalse();
                await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(() -> {
                    // After a pause of the new leader, the stalled replica may lead again for a moment.
                    Broker leader = cluster.leader().broker();
                    assertThat(leader).isNotSameAs(stalled);
                    LocalCluster.publish(leader, "the others go on");
                });
                assertFirstMayNotLead(cluster);
                diskAnswers.complete(null);
                assertThat(first).succeedsWithin(SOON);
            } finally {
                diskAnswers.complete(null);
            }
            await().atMost(SOON).until(() -> stalled.status().health().isReady());
        }
    }
}
