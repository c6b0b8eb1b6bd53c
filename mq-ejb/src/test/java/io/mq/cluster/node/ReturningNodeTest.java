package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that returns after the others have purged the entries that it needs. */
@Tag("slow")
class ReturningNodeTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void nodeWaitsForSpaceAndFetchesOnlyWhatItMissed() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.set("mq.cluster.catch-up-bytes-max", "0");
            cluster.set("mq.storage.free-bytes-min", "1MiB");
            NODES.forEach(node -> cluster.start(node, directory.resolve(node)));
            NODES.forEach(node -> await().atMost(SOON).until(cluster.node(node).clusterNode()::isMember));
            cluster.publish("x".repeat(400_000));
            awaitSameSegment(cluster);
            cluster.stop("n3");
            long keptBytes = Files.size(segment("n3"));
            long lastFile = logStarts("n3").stream().max(Long::compare).orElseThrow();
            await().atMost(SOON)
                    .ignoreExceptionsMatching(type(NoSuchFileException.class))
                    .until(() -> {
                        cluster.publish("y".repeat(60_000));
                        cluster.node("n1").clusterNode().data(0).checkpoint();
                        cluster.node("n2").clusterNode().data(0).checkpoint();
                        // The margin covers the entries that n3 has in its last file.
                        return Stream.concat(logStarts("n1").stream(), logStarts("n2").stream())
                                .allMatch(start -> start > lastFile + 30);
                    });

            AtomicLong usable = new AtomicLong();
            cluster.start("n3", directory.resolve("n3"), new ForwardingDisk(new NioDisk()) {
                @Override
                public long usableBytes(Path path) {
                    return usable.get();
                }
            });
            LocalCluster.Node returned = cluster.node("n3");
            await().atMost(SOON)
                    .until(() -> returned.broker().status().health().problems().stream()
                            .anyMatch(problem -> problem.contains("the disk has no room")));
            usable.set(1L << 30);
            await().atMost(SOON)
                    .until(() ->
                            returned.clusterNode().statistics().shards().get(0).snapshotsReceived() > 0);
            long missedBytes = Files.size(segment("n3")) - keptBytes;
            assertThat(returned.clusterNode().statistics().shards().get(0).snapshotBytesReceived())
                    .isLessThan(missedBytes + keptBytes / 2);
            cluster.publish("after");
            awaitSameSegment(cluster);
        }
    }

    private void awaitSameSegment(LocalCluster cluster) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(type(NoSuchFileException.class))
                .until(() -> Files.mismatch(segment("n3"), segment(cluster.leaderId(0))) < 0);
    }

    private Path segment(String node) {
        return directory.resolve(node).resolve("shards/0/topics/orders-1/0/00000000000000000000.log");
    }

    /** Returns the first index of each file of the node's Raft log. */
    private List<Long> logStarts(String node) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(node).resolve("raft"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .map(name -> Long.valueOf(name.replaceAll("\\D+(\\d+).*", "$1")))
                    .toList();
        }
    }
}
