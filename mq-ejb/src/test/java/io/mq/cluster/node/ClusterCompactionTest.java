package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.laggingRead;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.core.broker.Broker;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.lease.WorkRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterCompactionTest {

    private static final TopicConfig COMPACTED = TopicConfig.DEFAULTS
            .with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT)
            .with(TopicSetting.COMPACTION_LAG_MAX, Duration.ofMillis(1))
            .with(TopicSetting.TOMBSTONE_RETENTION, Duration.ZERO);

    @Test
    void neitherAnAbsentNorANewReplicaBringsBackADeletedKey(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.set("mq.retention.interval", "200ms");
            cluster.set("mq.checkpoint.interval", "200ms");
            List<String> nodes = List.of("n1", "n2", "n3");
            nodes.forEach(id -> cluster.start(id, directory.resolve(id)));
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .until(
                            () -> cluster.leader()
                                    .broker()
                                    .topics()
                                    .create("c", 1, COMPACTED)
                                    .join(),
                            created -> true);
            publish(cluster, keyed("gone"));
            nodes.forEach(id -> awaitKeys(cluster, id, "gone"));

            cluster.stop("n3");
            publish(cluster, Record.tombstone(StandardCharsets.UTF_8.encode("gone")));
            // Each of these takes another round of planning and cleaning, in which the tombstone could have gone.
            for (int round = 0; round < 3; round++) {
                publish(cluster, keyed("kept"));
                publish(cluster, keyed("kept"));
                awaitKeys(cluster, "n1", "-gone", "kept");
            }

            cluster.start("n3", directory.resolve("n3"));
            nodes.forEach(id -> awaitKeys(cluster, id, "kept"));

            // The Raft log still has the value. A reader that got it here would find no tombstone on the other nodes.
            cluster.stop("n3");
            cluster.set("mq.storage.compaction-bytes-per-second", "0");
            cluster.start("n3", directory.resolve("new-disk"));
            List<String> firstRead = await().atMost(SOON)
                    .ignoreExceptionsMatching(laggingRead())
                    .until(() -> keysAt(cluster.node("n3").broker()), keys -> true);
            assertThat(firstRead).containsExactly("kept");
        }
    }

    @Test
    void conflictsAreFoundInShardsOtherThanTheCatalog(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1")) {
            cluster.set("mq.retention.interval", "200ms");
            cluster.start("n1", directory);
            Broker broker = cluster.node("n1").broker();
            Topic topic = await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .until(
                            () -> broker.topics()
                                    .create("c", 1, TopicConfig.DEFAULTS)
                                    .join()
                                    .topic(),
                            created -> true);
            assertThat(topic.shardOf(0)).isOne();
            WorkRequest worker = new WorkRequest("c", "g", "w", "test", Optional.empty());
            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .until(
                            () -> broker.queues()
                                    .receive(worker, 1, Duration.ZERO)
                                    .join(),
                            leased -> true);
            assertThatThrownBy(() -> broker.topics().alter("c", 0, COMPACTED).join())
                    .hasMessageContaining("queue group 'g'");

            await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange(Reason.GROUP_HAS_MEMBERS))
                    .until(() -> broker.groups().delete("g").join(), deleted -> true);
            broker.topics().alter("c", 0, COMPACTED).join();
            publish(cluster, keyed("k"));
            await().atMost(SOON)
                    .until(() -> !cluster.node("n1")
                            .clusterNode()
                            .data(1)
                            .state()
                            .compactions()
                            .all()
                            .isEmpty());
            broker.topics()
                    .alter("c", 0, TopicConfig.DEFAULTS.withReset(TopicSetting.CLEANUP_POLICY))
                    .join();
            assertThatThrownBy(() ->
                            broker.queues().receive(worker, 1, Duration.ZERO).join())
                    .hasMessageContaining("was compacted");
        }
    }

    private static Record keyed(String key) {
        return new Record(Optional.of(StandardCharsets.UTF_8.encode(key)), ByteBuffer.allocate(1), List.of());
    }

    private static void publish(LocalCluster cluster, Record record) {
        PublishRequest request = new PublishRequest("c", OptionalInt.of(0), record, false, Optional.empty());
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .until(
                        () -> cluster.leader()
                                .broker()
                                .publisher()
                                .publish(request)
                                .join(),
                        published -> true);
    }

    private static void awaitKeys(LocalCluster cluster, String nodeId, String... keys) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(laggingRead())
                .until(() -> keysAt(cluster.node(nodeId).broker()), List.of(keys)::equals);
    }

    /** Returns the keys in the node's own replica, with a minus sign before those of tombstones. */
    private static List<String> keysAt(Broker broker) {
        return broker.reader().fetch("c", 0, 0, 100, 1 << 20, Duration.ZERO).join().messages().stream()
                .map(Fetched.Message::record)
                .map(record -> (record.isTombstone() ? "-" : "")
                        + StandardCharsets.UTF_8.decode(
                                record.key().orElseThrow().duplicate()))
                .toList();
    }
}
