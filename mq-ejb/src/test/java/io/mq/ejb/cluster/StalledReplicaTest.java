package io.mq.ejb.cluster;

import static io.mq.ejb.cluster.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.Broker;
import io.mq.core.file.DiskFile;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose Raft log works, while applying an entry hangs on its disk. */
class StalledReplicaTest {

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();

    private final class HangingDisk extends ForwardingDisk {

        HangingDisk() {
            super(new NioDisk());
        }

        @Override
        public DiskFile create(Path file) throws IOException {
            if (file.toString().contains("orders")) {
                diskAnswers.join();
            }
            return super.create(file);
        }
    }

    @Test
    void failsHealthAndLeadsNothingUntilItAppliesAgain() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2", "n3")) {
            cluster.start("n1", directory.resolve("n1"), new HangingDisk());
            cluster.start("n2", directory.resolve("n2"));
            cluster.start("n3", directory.resolve("n3"));
            Broker stalled = cluster.node("n1").broker();
            await().atMost(SOON)
                    .until(() -> List.of("n1", "n2", "n3").stream()
                            .allMatch(node -> cluster.node(node).seat().isMember()));
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> stalled.cluster().transfer("0", "n1").join() != null);

            try {
                var first = CompletableFuture.runAsync(
                        () -> cluster.publish("hangs at the leader"), task -> new Thread(task).start());
                await().atMost(SOON)
                        .untilAsserted(
                                () -> assertThat(stalled.status().health().problems())
                                        .anyMatch(problem -> problem.contains("the replica of shard 0 has stalled")));
                assertThat(stalled.status().health().isReady()).isFalse();
                await().atMost(SOON)
                        .ignoreExceptions()
                        .until(() -> cluster.leader().broker() != stalled);
                cluster.publish("the others go on");
                assertThat(cluster.node("n2").broker().cluster().transfer("0", "n1"))
                        .failsWithin(SOON)
                        .withThrowableThat()
                        .withMessageContaining("it is behind the others");
                diskAnswers.complete(null);
                assertThat(first).succeedsWithin(SOON);
            } finally {
                diskAnswers.complete(null);
            }
            await().atMost(SOON).until(() -> stalled.status().health().isReady());
        }
    }
}
