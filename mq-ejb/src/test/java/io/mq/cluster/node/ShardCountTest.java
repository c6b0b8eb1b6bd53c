package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.file.NioDisk;
import io.mq.core.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardCountTest {

    private static final OptionalInt UNSET = OptionalInt.empty();

    @TempDir
    private Path root;

    @Test
    void onlyShardsWithDataDetermineTheCount() throws IOException {
        try (DataDirectory directory = DataDirectory.open(new NioDisk(), root, () -> "n1", Instant.EPOCH)) {
            for (int shard = 0; shard < 4; shard++) {
                Files.createDirectories(directory.shard(shard).topics());
            }
            assertThat(ShardCount.findLocally(directory, UNSET)).isEmpty();

            Files.createFile(
                    Files.createDirectories(directory.shard(0).journal()).resolve("file"));
            assertThat(ShardCount.findLocally(directory, UNSET)).hasValue(1);
            assertThat(ShardCount.findLocally(directory, OptionalInt.of(4))).hasValue(4);

            for (int shard = 0; shard < 3; shard++) {
                directory.shard(shard).lastCheckpoint().advanceTo(1);
            }
            assertThat(ShardCount.findLocally(directory, UNSET)).hasValue(3);
            assertThatThrownBy(() -> ShardCount.findLocally(directory, OptionalInt.of(4)))
                    .hasMessageContaining("has 3 shards");
        }
    }

    @Test
    @Tag("slow")
    void nodeWithoutTheSettingLearnsTheCountAndKeepsIt() throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2")) {
            cluster.start("n1", root.resolve("n1"));
            cluster.setShards(OptionalInt.of(1));
            cluster.start("n2", root.resolve("n2"));
            await().atMost(LocalCluster.SOON)
                    .untilAsserted(
                            () -> assertThat(cluster.node("n2").clusterNode().problems())
                                    .anyMatch(problem -> problem.contains("node n1 has mq.cluster.shards=2")));
            cluster.stop("n2");

            cluster.setShards(UNSET);
            cluster.start("n2", root.resolve("n2"));
            await().atMost(LocalCluster.SOON).until(cluster.node("n2").clusterNode()::isMember);
            cluster.stopAll();

            cluster.start("n2", root.resolve("n2"));
            assertThat(cluster.node("n2").clusterNode().shards()).isEqualTo(2);
        }
    }
}
