package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a returning node whose state lists tiered objects that the cluster has deleted in its absence. */
@Tag("slow")
class OutdatedTierTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void deletedObjectsAreNeitherUploadedAgainNorTakenForAWrongStore() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.set("mq.store.url", directory.resolve("store").toString());
            cluster.set("mq.store.cleanup-interval", "1s");
            cluster.set("mq.storage.segment-bytes", "64KiB");
            NODES.forEach(node -> cluster.start(node, directory.resolve(node)));
            NODES.forEach(node -> await().atMost(SOON).until(cluster.node(node).clusterNode()::isMember));
            cluster.publish("a".repeat(40_000));
            cluster.publish("b".repeat(40_000));
            TopicConfig tiered = TopicConfig.DEFAULTS.withLocalRetention(Duration.ofDays(1));
            retry(() -> cluster.leader()
                    .broker()
                    .topics()
                    .alter("orders", 1, tiered)
                    .join());
            await().atMost(SOON)
                    .until(() -> cluster.node("n3").broker().tierStatus().bytes() > 0);

            cluster.stop("n3");
            retry(() -> cluster.leader().broker().topics().delete("orders").join());
            await().atMost(SOON)
                    .ignoreExceptionsMatching(type(NoSuchFileException.class))
                    .until(this::tierFiles, List::isEmpty);
            cluster.stopAll();
            // Alone, the node cannot catch up. The full disk makes it read the object for an eviction.
            cluster.startWithFullDisk("n3", directory.resolve("n3"));

            await().atMost(SOON)
                    .during(Duration.ofSeconds(2))
                    .failFast(() -> assertThat(tierFiles()).isEmpty())
                    .until(() -> cluster.node("n3").broker().tierStatus().missingObjects() > 0);
        }
    }

    private static void retry(Runnable call) {
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(call::run);
    }

    private List<Path> tierFiles() throws IOException {
        try (var files = Files.walk(directory.resolve("store"))) {
            return files.filter(file -> file.toString().matches(".*/(tier/.*-p-.*|incomplete)"))
                    .toList();
        }
    }
}
