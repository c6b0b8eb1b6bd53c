package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.laggingRead;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.core.broker.Broker;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.config.Configuration;
import io.mq.core.error.Reason;
import io.mq.core.file.NioDisk;
import io.mq.core.file.PropertiesFile;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.offline.OfflineContext;
import io.mq.ejb.derby.TemplateCheckpointStore;
import io.mq.ejb.offline.RecoverTask;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers copies of a cluster node whose messages are only in its Raft logs and segments, not in a checkpoint. */
@Tag("slow")
class RecoveredClusterTest {

    private static final int SHARDS = 2;

    /** The sizes that are stored in a Raft segment, a payload file and a file of their own. */
    private static final List<Integer> SIZES = List.of(10, 300_000, 17 << 20, 11);

    @TempDir
    private static Path old;

    @TempDir
    private Path directory;

    private Path root;

    private static LocalCluster cluster() {
        LocalCluster cluster = LocalCluster.withShards(SHARDS, "n1", "n2");
        cluster.set("mq.checkpoint.interval", "1h");
        cluster.set("mq.journal.file-bytes", "64MiB");
        cluster.set("mq.limits.message-bytes-max", "18MiB");
        cluster.set("mq.encryption.master-key", "5a".repeat(32));
        return cluster;
    }

    @BeforeAll
    static void copyARunningNode() throws IOException {
        try (LocalCluster cluster = cluster()) {
            cluster.start("n1", old.resolve("n1"));
            cluster.start("n2", old.resolve("n2"));
            await().atMost(SOON).until(cluster.node("n2").clusterNode()::isMember);
            Broker broker = cluster.node("n1").broker();
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .untilAsserted(() -> broker.topics()
                            .create("orders", SHARDS, TopicConfig.DEFAULTS)
                            .join());
            for (int size : SIZES) {
                IntStream.range(0, SHARDS)
                        .forEach(partition -> await().atMost(SOON)
                                .ignoreExceptionsMatching(clusterChange())
                                .untilAsserted(() -> cluster.node(cluster.leaderId((1 + partition) % SHARDS))
                                        .broker()
                                        .publisher()
                                        .publish(new PublishRequest(
                                                "orders",
                                                OptionalInt.of(partition),
                                                new Record(Optional.empty(), ByteBuffer.allocate(size), List.of()),
                                                false,
                                                Optional.empty()))
                                        .join()));
            }
            assertMessages(broker);
            // The running node renames files, for example when a leader moves.
            await().atMost(SOON)
                    .ignoreExceptionsMatching(type(NoSuchFileException.class, UncheckedIOException.class))
                    .untilAsserted(() -> {
                        new NioDisk().deleteTree(old.resolve("survivor"));
                        copy(old.resolve("n1"), old.resolve("survivor"));
                    });
        }
    }

    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.toList()) {
                Files.copy(path, target.resolve(source.relativize(path)));
            }
        }
    }

    private static void assertMessages(Broker broker) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(laggingRead(Reason.STORE_UNAVAILABLE, Reason.TOPIC_DELETED))
                .untilAsserted(() -> assertThat(
                                broker.topics().describe("orders").partitions())
                        .hasSize(SHARDS)
                        .allSatisfy(each -> assertThat(LongStream.range(0, each.end())
                                        .mapToObj(offset -> payloadSize(broker, each.partition(), offset))
                                        .distinct())
                                .isEqualTo(SIZES)));
    }

    private static int payloadSize(Broker broker, int partition, long offset) {
        var messages = broker.reader()
                .fetch("orders", partition, offset, 1, 8 << 20, Duration.ZERO)
                .join()
                .messages();
        assertThat(messages).hasSize(1);
        return messages.get(0).record().payload().remaining();
    }

    @BeforeEach
    void copySurvivor() throws IOException {
        root = directory.resolve("n1");
        copy(old.resolve("survivor"), root);
    }

    private String recoverWithout(boolean isDryRun, String... lost) throws IOException {
        for (String path : lost) {
            assertThat(root.resolve(path)).isNotEmptyDirectory();
            new NioDisk().deleteTree(root.resolve(path));
        }
        Map<String, String> settings = Map.of("mq.data-dir", root.toString());
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        new RecoverTask(Map.of(isDryRun ? "dry-run" : "yes", "true"))
                .run(new OfflineContext(
                        Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))),
                        BrokerPlatform.real(BrokerListener.NONE),
                        TemplateCheckpointStore::new,
                        out,
                        out,
                        path -> {}));
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void survivorAppliesItsWholeRaftLogAndGrowsAgain() throws IOException {
        assertThat(recoverWithout(false, "shards/0/topics", "shards/1/topics")).doesNotContain("damaged", "missing");

        try (LocalCluster cluster = cluster()) {
            cluster.start("n1", root);
            assertMessages(cluster.node("n1").broker());
            cluster.start("n2", directory.resolve("n2"));
            assertMessages(cluster.node("n2").broker());
        }
    }

    @Test
    void segmentsMakeUpForLostEntryContents() throws IOException {
        assertThat(recoverWithout(true, "raft/payloads/0", "raft/large/1"))
                .contains("Shard 0: the content of Raft entry", "Shard 1: the content of Raft entry")
                .doesNotContain("fails at", "new messages get");
    }

    @Test
    void topicThatOnlyAnotherShardKnowsIsKept() throws IOException {
        String id = PropertiesFile.read(new NioDisk(), root.resolve("cluster.properties"))
                .getProperty("cluster");
        String catalogLog = "raft/shards/" + UUID.nameUUIDFromBytes((id + "/0").getBytes(StandardCharsets.UTF_8));

        assertThat(recoverWithout(false, catalogLog, "checkpoint"))
                .contains("Topic 'orders' is missing from the catalog");

        try (LocalCluster cluster = cluster()) {
            cluster.start("n1", root);
            await().atMost(SOON)
                    .ignoreExceptionsMatching(laggingRead(Reason.STORE_UNAVAILABLE, Reason.TOPIC_DELETED))
                    .until(() -> !cluster.node("n1")
                            .broker()
                            .reader()
                            .fetch("orders", 0, 3, 1, 8 << 20, Duration.ZERO)
                            .join()
                            .messages()
                            .isEmpty());
        }
    }
}
