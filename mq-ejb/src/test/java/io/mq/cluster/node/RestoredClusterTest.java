package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.laggingRead;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.core.backup.SnapshotJob;
import io.mq.core.broker.Broker;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.Configuration;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.offline.OfflineContext;
import io.mq.core.offline.SnapshotRestore;
import io.mq.core.offline.StoredSnapshots;
import io.mq.ejb.derby.TemplateCheckpointStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a snapshot, and grows the result into a cluster. */
@Tag("slow")
class RestoredClusterTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void restoredNodeServesAloneAndPassesItsDataAndRetentionHoldToNewNodes(int shards) throws IOException {
        String url = "file:" + Files.createDirectory(directory.resolve("store"));
        takeSnapshot(url, shards);
        restore(url, directory.resolve("n1"), SnapshotRestore.Mode.VERIFIED);

        try (LocalCluster cluster = LocalCluster.withShards(shards, "n1", "n2", "n3")) {
            cluster.set("mq.retention.interval", "100ms");
            cluster.start("n1", directory.resolve("n1"));
            Broker first = cluster.node("n1").broker();
            publishToEachShard(first, shards);
            assertThat(publish(first, Durability.WRITTEN)).isEqualTo(Durability.FSYNCED);
            assertThatThrownBy(() -> publish(first, Durability.REPLICATED)).hasMessageContaining("only one node");
            cluster.start("n2", directory.resolve("n2"));
            cluster.start("n3", directory.resolve("n3"));
            for (String nodeId : NODES) {
                Broker broker = cluster.node(nodeId).broker();
                await().atMost(SOON).until(cluster.node(nodeId).clusterNode()::isMember);
                await().atMost(SOON)
                        .ignoreExceptionsMatching(laggingRead())
                        .untilAsserted(() -> IntStream.range(0, shards)
                                .forEach(partition -> assertThat(broker.reader()
                                                .fetch("orders", partition, 0, 10, 1000, Duration.ZERO)
                                                .join()
                                                .messages())
                                        .extracting(message -> message.offset())
                                        .startsWith(0L, 1L)));
                assertThat(broker.retentionHold().warning()).isPresent();
            }

            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange(Reason.DURABILITY_NOT_AVAILABLE))
                    .until(() -> publish(first, Durability.REPLICATED), Durability.REPLICATED::equals);

            Broker joined = cluster.node("n3").broker();
            retry(joined.retentionHold()::end);

            await().atMost(SOON).until(() -> joined.topics().describe("orders").messages() == 0);
        }
    }

    @Test
    void acceptedGapReachesEveryReplicaAndSurvivesTheNextRestore() throws IOException {
        Path store = Files.createDirectory(directory.resolve("store"));
        takeCompactedSnapshot("file:" + store);
        damage(store, "second");
        restore("file:" + store, directory.resolve("n1"), SnapshotRestore.Mode.ALLOW_LOSS);

        Path nextStore = Files.createDirectory(directory.resolve("next-store"));
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2", "n3")) {
            cluster.set("mq.store.url", "file:" + nextStore);
            cluster.start("n1", directory.resolve("n1"));
            cluster.start("n2", directory.resolve("n2"));
            Broker joined = cluster.node("n2").broker();
            await().atMost(SOON).until(() -> joined.gaps().problems().size() == 1);
            retry(() -> joined.gaps().accept("orders", false));

            cluster.start("n3", directory.resolve("n3"));
            NODES.forEach(nodeId -> awaitGapPassed(cluster.node(nodeId).broker()));
            snapshot(() -> cluster.leader().broker());
        }

        damage(nextStore, "first");
        restore("file:" + nextStore, directory.resolve("next"), SnapshotRestore.Mode.ALLOW_LOSS);
        try (LocalCluster cluster = LocalCluster.withShards(2, "next")) {
            cluster.start("next", directory.resolve("next"));
            Broker broker = cluster.node("next").broker();
            awaitGapPassed(broker);
            assertThat(broker.gaps().problems()).singleElement().asString().contains("offset 0 of partition 0;");
        }
    }

    private void takeCompactedSnapshot(String url) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "old")) {
            cluster.set("mq.store.url", url);
            cluster.start("old", directory.resolve("old"));
            Broker broker = cluster.node("old").broker();
            await().atMost(SOON).until(() -> broker.status().featureLevel() == FeatureLevels.NEWEST);
            retry(() -> broker.topics()
                    .create(
                            "orders",
                            1,
                            TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT)));
            for (String key : List.of("first", "second", "third")) {
                Record record =
                        new Record(Optional.of(ISO_8859_1.encode("key-" + key)), ByteBuffer.allocate(1), List.of());
                retry(() -> broker.publisher()
                        .publish(new PublishRequest("orders", OptionalInt.of(0), record, false, Optional.empty())));
            }
            snapshot(() -> broker);
        }
    }

    /** Breaks the checksum of the batch that has a key. */
    private static void damage(Path store, String key) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(
                        file, Files.readString(file, ISO_8859_1).replace("key-" + key, "bad-" + key), ISO_8859_1);
            }
        }
    }

    private static void awaitGapPassed(Broker broker) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(laggingRead(Reason.CORRUPT_DATA))
                .untilAsserted(() -> assertThat(broker.reader()
                                .fetch("orders", 0, 1, 10, 1000, Duration.ZERO)
                                .join()
                                .messages())
                        .extracting(message -> message.offset())
                        .containsExactly(2L));
    }

    private void takeSnapshot(String url, int shards) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(shards, "old")) {
            cluster.set("mq.store.url", url);
            cluster.set("mq.retention.interval", "1h");
            cluster.start("old", directory.resolve("old"));
            Broker broker = cluster.node("old").broker();
            await().atMost(SOON).until(() -> broker.status().featureLevel() == FeatureLevels.NEWEST);
            TopicConfig expiring = new TopicConfig(
                    Optional.of(Duration.ofMillis(1)), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());
            retry(() -> broker.topics().create("orders", shards, expiring));
            publishToEachShard(broker, shards);
            snapshot(() -> broker);
        }
    }

    private static void snapshot(Supplier<Broker> leader) {
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).until(() -> {
            Broker broker = leader.get();
            String job = broker.snapshots().create(false).id();
            await().atMost(SOON)
                    .until(
                            () -> broker.snapshots().job(job).state(),
                            Set.of(SnapshotJob.State.SUCCEEDED, SnapshotJob.State.FAILED)::contains);
            return broker.snapshots().job(job).error().isEmpty();
        });
    }

    private static void restore(String url, Path root, SnapshotRestore.Mode mode) throws IOException {
        Map<String, String> settings = Map.of("mq.store.url", url, "mq.data-dir", root.toString());
        OfflineContext context = new OfflineContext(
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))),
                BrokerPlatform.real(BrokerListener.NONE),
                TemplateCheckpointStore::new,
                System.out,
                System.out,
                path -> {});
        StoredSnapshots.task(snapshots -> SnapshotRestore.run(snapshots, "", mode, ""))
                .run(context);
    }

    private static void publishToEachShard(Broker broker, int shards) {
        Record record = new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
        IntStream.range(0, shards)
                .forEach(partition -> retry(() -> broker.publisher()
                        .publish(new PublishRequest(
                                "orders", OptionalInt.of(partition), record, false, Optional.empty()))));
    }

    private static Durability publish(Broker broker, Durability wanted) {
        Record record = new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
        return broker.publisher()
                .publish(new PublishRequest("orders", OptionalInt.of(0), record, false, Optional.of(wanted)))
                .join()
                .durability();
    }

    private static void retry(Supplier<CompletableFuture<?>> call) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .untilAsserted(() -> call.get().join());
    }
}
