package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose stored messages are corrupt while the other replicas are intact. */
class DamagedMessagesTest {

    @TempDir
    private Path directory;

    @Test
    void leadershipMovesOffNodeWithCorruptMessages() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            for (String nodeId : List.of("n1", "n2", "n3")) {
                cluster.start(nodeId, directory.resolve(nodeId));
            }
            cluster.publish("will be damaged");
            String damaged = leader(cluster);

            flipLastByteOf(segment(directory.resolve(damaged)));

            await().atMost(SOON).ignoreExceptions().until(() -> !leader(cluster).equals(damaged));
            cluster.publish("another one takes this");
            assertThat(cluster.node(damaged).broker().status().health().problems())
                    .anyMatch(problem -> problem.startsWith("stored messages are damaged: "))
                    .anyMatch(problem -> problem.contains("start this node with an empty data directory"));
        }
    }

    private static String leader(LocalCluster cluster) {
        return cluster.leaderId(0);
    }

    private static Path segment(Path data) throws IOException {
        try (var files = Files.walk(data.resolve("shards"))) {
            return files.filter(file -> file.toString().contains("orders")
                            && file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flipLastByteOf(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(bytes.length() - 1);
            int last = bytes.read();
            bytes.seek(bytes.length() - 1);
            bytes.write(last ^ 1);
        }
    }
}
