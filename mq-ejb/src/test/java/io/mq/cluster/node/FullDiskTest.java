package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.Operation;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
                    .until(() -> everyNodeVotes(cluster) && !cluster.leaderId(0).equals("n1"));
            cluster.publish("there is room");
            assertThat(cluster.node("n1").broker().cluster().transfer("0", "n1"))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining("has a full or slow disk");
            stoppingLeaderHandsOverToTheNodeWithDiskSpace(cluster);
            onlyDeletionsSucceedWhileTheMajorityNeedsTheFullNode(cluster);
        }
    }

    /** A transaction that it ran would prepare in its working shards, and block their messages until it is recovered. */
    @Test
    void nodeForwardsWritesWhileAFullDiskHasStoppedOneOfItsLogs() throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2", "n3")) {
            Broker full = startWithRefusingFollower(
                    cluster, path -> new DiskFullException(path, new IOException("No space left on device")));
            ClusterNode membership = cluster.node("n3").clusterNode();
            // The log reopens after a few seconds, which polling could miss.
            AtomicBoolean hasForwarded = new AtomicBoolean();
            full.leadership().onChange(() -> {
                if (membership.problems().contains(FullDiskRecovery.PROBLEM) && forwardsWrites(full)) {
                    hasForwarded.set(true);
                }
            });

            // Each shard has one partition, so one of the stopped logs is the catalog's.
            for (int partition = 0; partition < 2; partition++) {
                hasForwarded.set(false);
                cluster.publishTo(partition, "x".repeat(400_000));

                await().atMost(SOON).untilTrue(hasForwarded);
                await().atMost(SOON).until(() -> servesAsFollower(full));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void nodeForwardsWritesAfterAnyOtherWriteErrorHasEndedOneOfItsLogs(int partition) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2", "n3")) {
            Broker failed = startWithRefusingFollower(cluster, path -> new IOException("Input/output error"));

            cluster.publishTo(partition, "x".repeat(400_000));

            await().atMost(SOON).during(Duration.ofSeconds(1)).until(() -> forwardsWrites(failed));
        }
    }

    private Broker startWithRefusingFollower(LocalCluster cluster, Function<Path, IOException> error)
            throws IOException {
        RefusingDisk disk = new RefusingDisk();
        cluster.start("n1", directory.resolve("n1"));
        cluster.start("n2", directory.resolve("n2"));
        cluster.start("n3", directory.resolve("n3"), disk);
        Broker follower = cluster.node("n3").broker();
        await().atMost(SOON).until(() -> servesAsFollower(follower));
        disk.error = error;
        return follower;
    }

    @SuppressWarnings("ReferenceEquality") // ALONE is a sentinel.
    private static boolean servesAsFollower(Broker broker) {
        return broker.leaderships().stream().noneMatch(Leadership::isLeading)
                && broker.router().route(Operation.MESSAGES) == Leadership.ALONE;
    }

    private static boolean forwardsWrites(Broker broker) {
        return broker.router().route(Operation.MESSAGES).otherLeader().isPresent();
    }

    /** Reports no free space, which keeps its node from leading, and can refuse one payload of each Raft log. */
    private static final class RefusingDisk extends LocalCluster.FullDisk {

        private final Set<Path> refusedLogs = ConcurrentHashMap.newKeySet();
        volatile Function<Path, IOException> error;

        @Override
        protected DiskFile opened(Path path, DiskFile file) {
            return new ForwardingFile(file) {
                @Override
                public int write(ByteBuffer source, long position) throws IOException {
                    if (error != null && path.toString().contains("payloads") && refusedLogs.add(path.getParent())) {
                        throw error.apply(path);
                    }
                    return super.write(source, position);
                }
            };
        }
    }

    private static void stoppingLeaderHandsOverToTheNodeWithDiskSpace(LocalCluster cluster) throws IOException {
        String stopped = cluster.leaderId(0);
        String other = stopped.equals("n2") ? "n3" : "n2";
        cluster.stop(stopped);
        Optional<String> next = await().atMost(SOON)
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
        return cluster.shard(0).replicas().size() == 3;
    }

    private static Optional<String> leader(LocalCluster cluster) {
        return cluster.shard(0).leader();
    }
}
