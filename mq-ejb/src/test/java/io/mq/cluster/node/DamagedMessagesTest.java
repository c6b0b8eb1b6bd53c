package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.laggingRead;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.shard.RaftSnapshotOffer;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.checkpoint.DamagedOffsets;
import io.mq.core.error.Reason;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes whose stored messages are corrupt. */
class DamagedMessagesTest {

    @TempDir
    private Path directory;

    @Test
    void damagedLeaderStepsDownAndIsRepairedOnceAReplicaSendsItsCopy() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            for (String nodeId : List.of("n1", "n2", "n3")) {
                cluster.start(nodeId, directory.resolve(nodeId));
            }
            // Until the others have joined, the first node has the only copy.
            for (String nodeId : List.of("n1", "n2", "n3")) {
                await().atMost(SOON).until(cluster.node(nodeId).clusterNode()::isMember);
            }
            cluster.publish("will be damaged");
            String damaged = leader(cluster);

            Path segment = segment(directory.resolve(damaged));
            byte[] sound = Files.readAllBytes(segment);
            cluster.refuseRequests(NodeRequest.ReadSegment.class::isInstance);
            flipLastByteOf(segment);

            await().atMost(SOON).until(() -> !leader(cluster).equals(damaged));
            cluster.publish("another one takes this");
            awaitProblem(cluster, damaged, "topic 'orders', partition 0, offsets 0 to 0: no sound copy");

            cluster.refuseRequests(request -> false);
            BrokerStatus status = cluster.node(damaged).broker().status();
            await().atMost(SOON).until(() -> status.corruptionCount() == 0);
            assertThat(status.repairedSegments()).isOne();
            assertThat(Files.readAllBytes(segment)).startsWith(sound);
        }
    }

    @Test
    @Tag("slow")
    void damageWithoutACopyDoesNotBlockANewReplica() throws IOException {
        LocalCluster.storeOnStandaloneNode(directory.resolve("n1"), List.of("sound", "lost"));
        flipLastByteOf(segment(directory.resolve("n1")));
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            // Only the transfer of the Raft snapshot can find the damage.
            cluster.set("mq.storage.scrub-bytes-per-second", "0");
            cluster.start("n1", directory.resolve("n1"));
            cluster.start("n2", directory.resolve("n2"));
            await().atMost(SOON).until(cluster.node("n2").clusterNode()::isMember);
            awaitProblem(cluster, "n2", "offsets 1 to 1: no sound copy");
            cluster.publish("replicated");

            // Both nodes now have the damage, so it must not keep either from leading.
            String former = leader(cluster);
            cluster.ask(former, new NodeRequest.SetDraining(true));
            await().atMost(SOON).until(() -> !leader(cluster).equals(former));
        }
    }

    @Test
    @Tag("slow")
    void raftSnapshotListsAllDamagedRangesUntilEveryReplicaHasAnswered() throws IOException {
        LocalCluster.storeOnStandaloneNode(directory.resolve("n1"), List.of("<first>", "sound", "<last>"));
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.start("n1", directory.resolve("n1"));
            cluster.start("n2", directory.resolve("n2"));
            await().atMost(SOON).until(cluster.node("n2").clusterNode()::isMember);
            cluster.refuseRequests(NodeRequest.ReadSegment.class::isInstance);
            for (String nodeId : List.of("n1", "n2")) {
                Path segment = segment(directory.resolve(nodeId));
                String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
                flipByteOf(segment, content.indexOf("<first>"));
                flipByteOf(segment, content.indexOf("<last>"));
            }

            awaitOffer(cluster, List.of(new DamagedOffsets(0, 1), new DamagedOffsets(2, 3)));

            cluster.refuseRequests(request -> false);
            awaitOffer(cluster, List.of());
        }
    }

    @Test
    @Tag("slow")
    void searchIsIncompleteWhileTheNodeDoesNotKnowTheReplicas() throws IOException {
        LocalCluster.storeOnStandaloneNode(directory.resolve("n1"), List.of("sound", "damaged"));
        try (LocalCluster cluster = LocalCluster.of("n1")) {
            cluster.start("n1", directory.resolve("n1"));
            await().atMost(SOON).until(cluster.node("n1").clusterNode()::isMember);
            cluster.stop("n1");
            flipLastByteOf(segment(directory.resolve("n1")));
            // Ratis then lacks the shard's group for good, and not just while it reopens the log.
            new NioDisk().deleteTree(file(directory, ".*/current").getParent());
            cluster.start("n1", directory.resolve("n1"));

            awaitProblem(cluster, "n1", "no sound copy");

            assertThat(cluster.node("n1").broker().status().hasRepairableDamage())
                    .isTrue();
        }
    }

    /** Each node encrypts the survivors with its own nonces, so no two have the same version of the segment. */
    @Test
    @Tag("slow")
    void cleanedSegmentIsRebuiltFromAReplicaWithAnotherVersion() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.set("mq.encryption.master-key", "5a".repeat(32));
            cluster.set("mq.retention.interval", "100ms");
            cluster.set("mq.checkpoint.interval", "200ms");
            cluster.start("n1", directory.resolve("n1"));
            cluster.start("n2", directory.resolve("n2"));
            await().atMost(SOON).until(cluster.node("n2").clusterNode()::isMember);
            TopicConfig compacted = TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT);
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .until(() -> cluster.leader()
                                    .broker()
                                    .topics()
                                    .create("orders", 1, compacted)
                                    .join()
                            != null);
            for (String key : List.of("a", "b", "a", "c", "b")) {
                Record record =
                        new Record(Optional.of(StandardCharsets.UTF_8.encode(key)), ByteBuffer.allocate(9), List.of());
                cluster.leader()
                        .broker()
                        .publisher()
                        .publish(new PublishRequest("orders", OptionalInt.of(0), record, false, Optional.empty()))
                        .join();
            }
            cluster.leader()
                    .broker()
                    .topics()
                    .alter(
                            "orders",
                            0,
                            TopicConfig.DEFAULTS.with(TopicSetting.COMPACTION_LAG_MAX, Duration.ofSeconds(1)))
                    .join();
            awaitOffsets(cluster, "n1", 2L, 3L, 4L);
            awaitOffsets(cluster, "n2", 2L, 3L, 4L);

            flipByteOf(file(directory.resolve("n2/shards"), ".*orders.*-1-.*[.]log"), RecordBatch.HEADER_BYTES);

            BrokerStatus status = cluster.node("n2").broker().status();
            await().atMost(SOON).until(() -> status.repairedSegments() == 1 && status.corruptionCount() == 0);
            awaitOffsets(cluster, "n2", 2L, 3L, 4L);
        }
    }

    private static void awaitOffsets(LocalCluster cluster, String nodeId, Long... offsets) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(laggingRead(Reason.CORRUPT_DATA))
                .untilAsserted(() -> assertThat(cluster.node(nodeId)
                                .broker()
                                .reader()
                                .fetch("orders", 0, 0, 10, 1 << 20, Duration.ZERO)
                                .join()
                                .messages())
                        .extracting(Fetched.Message::offset)
                        .containsExactly(offsets));
    }

    private static void awaitOffer(LocalCluster cluster, List<DamagedOffsets> ranges) {
        NodeRequest open = new NodeRequest.OpenSnapshot(cluster.shard(0).name());
        await().atMost(SOON)
                .ignoreExceptionsMatching(LocalCluster.FAILED_REQUEST)
                .untilAsserted(() -> {
                    RaftSnapshotOffer offer = RaftSnapshotOffer.decode(cluster.ask("n1", open));
                    assertThat(offer.damaged().values()).containsExactly(ranges);
                });
    }

    @Test
    @Tag("slow")
    void corruptTieredObjectIsRepairedFromTheReplicaThatStillHasItsFile() throws IOException {
        Path store = directory.resolve("store");
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.set("mq.store.url", store.toString());
            cluster.set("mq.storage.segment-bytes", "64KiB");
            cluster.start("n1", directory.resolve("n1"));
            // Only this node lacks disk space, and so evicts its copies.
            cluster.start("n2", directory.resolve("n2"), new ForwardingDisk(new NioDisk()) {
                @Override
                public long usableBytes(Path path) {
                    return 400 << 20;
                }
            });
            cluster.publish("a".repeat(40_000));
            Path evicted = await().atMost(SOON)
                    .ignoreExceptionsMatching(type(NoSuchElementException.class, NoSuchFileException.class))
                    .until(() -> segment(directory.resolve("n2")), Files::exists);
            cluster.publish("b".repeat(40_000));
            TopicConfig tiered = TopicConfig.DEFAULTS.withLocalRetention(Duration.ofDays(1));
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange(Reason.DISK_FULL))
                    .untilAsserted(() -> cluster.leader()
                            .broker()
                            .topics()
                            .alter("orders", 1, tiered)
                            .join());
            await().atMost(SOON).until(() -> Files.notExists(evicted));

            flipLastByteOf(file(store, ".*/tier/.*-p-.*"));

            // The restart empties the tail cache.
            cluster.stop("n2");
            cluster.start("n2", directory.resolve("n2"));
            Broker reading = cluster.node("n2").broker();
            await().atMost(SOON)
                    .ignoreExceptionsMatching(laggingRead(Reason.CORRUPT_DATA, Reason.STORE_UNAVAILABLE)
                            .or(type(IOException.class)))
                    .untilAsserted(() -> assertThat(reading.reader()
                                    .fetch("orders", 0, 0, 1, 1, Duration.ZERO)
                                    .join()
                                    .messages())
                            .hasSize(1));
        }
    }

    private static void awaitProblem(LocalCluster cluster, String nodeId, String text) {
        BrokerStatus status = cluster.node(nodeId).broker().status();
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(status.health().problems()).anyMatch(problem -> problem.contains(text)));
    }

    private static String leader(LocalCluster cluster) {
        return cluster.leaderId(0);
    }

    private static Path segment(Path data) throws IOException {
        return file(data.resolve("shards"), ".*orders.*[.]log");
    }

    private static Path file(Path root, String pattern) throws IOException {
        try (var files = Files.walk(root)) {
            return files.filter(file -> file.toString().matches(pattern))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flipLastByteOf(Path file) throws IOException {
        flipByteOf(file, Files.size(file) - 1);
    }

    private static void flipByteOf(Path file, long position) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(position);
            int sound = bytes.read();
            bytes.seek(position);
            bytes.write(sound ^ 1);
        }
    }
}
