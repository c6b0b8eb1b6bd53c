package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.FAILED_REQUEST;
import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.rollback.RollbackDetector;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import io.mq.core.file.PropertiesFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node, n3, that returns from an older copy of its data directory. */
@Tag("slow")
class RolledBackNodeTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private String copiedPeerId;

    @AfterEach
    void stopCluster() throws IOException {
        cluster.close();
    }

    @Test
    void nodeElectsNobodyWhoLacksItsAcknowledgedMessagesAndRejoinsLater() throws IOException {
        startAndCopy(1);
        cluster.stop("n2");
        cluster.publish("acknowledged");
        cluster.stopAll();
        restore("copy");
        // Leave the comparison to the votes, which may arrive before the nodes have found each other.
        cluster.refuseRequests(NodeRequest.ExchangeMark.class::isInstance);
        AtomicBoolean isFull = new AtomicBoolean(true);

        start("n2");
        cluster.start("n3", directory.resolve("n3"), new ForwardingDisk(new NioDisk()) {
            @Override
            public void rename(Path source, Path target) throws IOException {
                if (isFull.get() && target.endsWith("cluster.properties")) {
                    throw new IOException("No space left on device");
                }
                super.rename(source, target);
            }
        });

        awaitProblem("No space left");
        assertThat(node("n3").problems()).contains(RollbackRecovery.PROBLEM);
        assertThat(node("n3").isReady()).isFalse();
        isFull.set(false);
        await().atMost(SOON).until(() -> !peerId("n3").equals(copiedPeerId));
        cluster.stop("n3");
        start("n3");
        assertThat(node("n3").statistics().isRolledBack()).isTrue();

        start("n1");
        awaitRejoined();
        NODES.forEach(node -> awaitStored(node, "acknowledged"));
    }

    @Test
    void nodeRejoinsAfterEachRollbackUntilItIsRemoved() throws IOException {
        startAndCopy(2);
        cluster.publish("missed");

        cluster.stop("n3");
        copy("n3", "last");
        restore("copy");
        start("n3");
        awaitRejoined();
        awaitStored("n3", "missed");

        // This copy has all marks of its peer id, but the id has been replaced.
        cluster.stop("n3");
        restore("last");
        start("n3");
        awaitRejoined();
        cluster.stop("n2");
        cluster.publish("needs n3");
        start("n2");

        cluster.stop("n3");
        removeFrom(0);
        removeFrom(1);
        restore("copy");
        start("n3");
        awaitProblem("was removed");
    }

    /** Copies the directory of n3, and lets the node run until its peers have stored the proof that the copy is outdated. */
    private void startAndCopy(int shards) throws IOException {
        cluster = LocalCluster.withShards(shards, "n1", "n2", "n3");
        NODES.forEach(this::start);
        NODES.forEach(node -> await().atMost(SOON).until(node(node)::isMember));
        cluster.publish("copied");
        cluster.stop("n3");
        copiedPeerId = peerId("n3");
        copy("n3", "copy");
        start("n3");
        await().atMost(SOON).until(() -> isCopyOutdatedAt("n1") && isCopyOutdatedAt("n2"));
        assertThat(peerId("n3")).as("the peer id after an ordinary restart").isEqualTo(copiedPeerId);
    }

    private boolean isCopyOutdatedAt(String peer) throws IOException {
        RollbackDetector copy = storedMarks("copy");
        try {
            copy.compare(copiedPeerId, storedMarks(peer).markOf(copiedPeerId), peer);
            return false;
        } catch (IOException e) {
            return copy.witness().isPresent();
        }
    }

    private RollbackDetector storedMarks(String node) throws IOException {
        Path raft = directory.resolve(node).resolve("raft");
        return RollbackDetector.open(new NioDisk(), raft, peerId(node), 0, InstantSource.system());
    }

    private void restore(String copy) throws IOException {
        new NioDisk().deleteTree(directory.resolve("n3"));
        copy(copy, "n3");
    }

    private void copy(String from, String to) throws IOException {
        Path source = directory.resolve(from);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
            }
        }
    }

    private void removeFrom(int shard) throws IOException {
        NodeRequest request = new NodeRequest.Remove(Integer.toString(shard), peerId("n3"));
        await().atMost(SOON)
                .ignoreExceptionsMatching(FAILED_REQUEST)
                .untilAsserted(() -> cluster.ask(cluster.leaderId(shard), request));
    }

    private void awaitRejoined() {
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(peerId("n3")).isNotEqualTo(copiedPeerId);
            assertThat(node("n3").isReady()).isTrue();
            assertThat(node("n3").problems()).isEmpty();
            assertThat(node("n3").statistics().isRolledBack()).isFalse();
        });
    }

    private void awaitProblem(String text) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(node("n3").problems()).anyMatch(problem -> problem.contains(text)));
    }

    private void awaitStored(String node, String payload) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(type(NoSuchFileException.class))
                .until(() -> {
                    for (Path shard : new NioDisk().list(directory.resolve(node).resolve("shards"))) {
                        Path segment = shard.resolve("topics/orders-1/0/00000000000000000000.log");
                        if (Files.exists(segment)
                                && Files.readString(segment, StandardCharsets.ISO_8859_1)
                                        .contains(payload)) {
                            return true;
                        }
                    }
                    return false;
                });
    }

    private String peerId(String node) throws IOException {
        return PropertiesFile.read(new NioDisk(), directory.resolve(node).resolve("cluster.properties"))
                .getProperty("peer-id");
    }

    private ClusterNode node(String node) {
        return cluster.node(node).clusterNode();
    }

    private void start(String node) {
        cluster.start(node, directory.resolve(node));
    }
}
