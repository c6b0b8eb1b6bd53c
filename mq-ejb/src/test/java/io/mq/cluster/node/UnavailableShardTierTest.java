package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.tier.TierStatus;
import io.mq.core.cluster.ClusterDescription.Replica;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests tiered storage in five nodes with two shards, of which only one has a quorum. */
@Tag("slow")
class UnavailableShardTierTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private final LocalCluster cluster = LocalCluster.withShards(2, NODES.toArray(String[]::new));

    @TempDir
    private Path directory;

    @AfterEach
    void stopAll() throws IOException {
        cluster.close();
    }

    @Test
    void restartedNodeUploadsForTheShardThatWorks() {
        cluster.set("mq.store.url", directory.resolve("store").toString());
        cluster.set("mq.storage.segment-bytes", "64KiB");
        NODES.forEach(node -> cluster.start(node, directory.resolve(node)));
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(voters(0)).hasSize(3);
            assertThat(voters(1)).hasSize(3).filteredOn(voters(0)::contains).hasSize(1);
        });
        TopicConfig tiered = TopicConfig.DEFAULTS.withLocalRetention(Duration.ofDays(1));
        retry(() ->
                cluster.leader().broker().topics().create("orders", 2, tiered).join());
        List<String> survivors = voters(0);
        publishSegments();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(NODES)
                        .map(this::status)
                        .allMatch(status -> status.bytes() > 0 && status.pendingBytes() == 0));

        cluster.stopAll();
        survivors.forEach(node -> cluster.start(node, directory.resolve(node)));
        publishSegments();

        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(survivors).map(this::status).anyMatch(status -> status.uploadedBytes() > 0));
    }

    private TierStatus status(String node) {
        return cluster.node(node).broker().tierStatus();
    }

    private List<String> voters(int shard) {
        return cluster.shard(shard).replicas().stream()
                .filter(replica -> replica.role() == Role.LEADER || replica.role() == Role.FOLLOWER)
                .map(Replica::nodeId)
                .toList();
    }

    private void publishSegments() {
        for (int i = 0; i < 8; i++) {
            Record record = new Record(Optional.empty(), ByteBuffer.allocate(40_000), List.of());
            retry(() -> cluster.leader()
                    .broker()
                    .publisher()
                    .publish(new PublishRequest("orders", OptionalInt.empty(), record, false, Optional.empty()))
                    .join());
        }
    }

    private static void retry(Runnable call) {
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(call::run);
    }
}
