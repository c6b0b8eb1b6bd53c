package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.Operation;
import io.mq.core.file.DiskProbe;
import io.mq.core.file.GatedDisk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a cluster does about the readings of a disk probe. {@code ./mq chaos} delays Ratis's fsyncs too. */
@Tag("slow")
class SlowDiskTest {

    @Test
    void nodeWithHungDiskNeitherLeadsNorServesNorCountsUntilItRecovers(@TempDir Path directory) throws IOException {
        GatedDisk disk = new GatedDisk(new NioDisk(), path -> true);
        try (LocalCluster cluster = LocalCluster.withShards(3, "n1", "n2", "n3")) {
            cluster.start("n1", directory.resolve("n1"), disk);
            cluster.start("n2", directory.resolve("n2"));
            cluster.start("n3", directory.resolve("n3"));
            Broker slow = cluster.node("n1").broker();
            Broker other = cluster.node("n2").broker();
            await().atMost(SOON)
                    .until(() -> List.of("n1", "n2", "n3").stream()
                            .allMatch(node -> isInService(cluster.node(node).broker())));

            DiskProbe probe = slow.status().startDiskProbe(Duration.ofMillis(300));
            try {
                // While no node takes over, the calls that only this node can serve need the other shards too.
                cluster.refuseRequests(request ->
                        request instanceof NodeRequest.HandOver || request instanceof NodeRequest.StartElection);
                disk.shut();
                await().atMost(SOON).until(() -> slow.leaderships().stream().allMatch(Leadership::isLagging));
                await().atMost(SOON).untilAsserted(() -> {
                    if (slow.leaderships().stream().anyMatch(Leadership::isLeading)) {
                        assertThat(slow.caughtUp()).succeedsWithin(SOON);
                    }
                });
                cluster.refuseRequests(request -> false);
                await().atMost(SOON)
                        .until(() -> slow.leaderships().stream()
                                .allMatch(shard ->
                                        shard.isLagging() && shard.otherLeader().isPresent()));

                assertThat(slow.status().health().isReady()).isFalse();
                assertThat(slow.status().health().problems()).anyMatch(text -> text.contains("an fsync has taken"));
                assertThat(slow.router().route(Operation.MESSAGES).isLeading()).isFalse();
                assertThat(slow.router().servesFetchSessions()).isFalse();
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(slow.caughtUp()).failsWithin(SOON));
                cluster.publish("the others go on");
                assertThat(List.of(other.cluster().drain("n3"), other.cluster().remove("n3")))
                        .allSatisfy(refused -> assertThat(refused)
                                .failsWithin(SOON)
                                .withThrowableThat()
                                .withMessageContaining("would lose its majority"));

                disk.open();
                await().atMost(SOON).until(() -> isInService(slow));
            } finally {
                disk.open();
                probe.close();
            }
        }
    }

    private static boolean isInService(Broker broker) {
        return broker.status().health().isReady()
                && broker.router().servesFetchSessions()
                && broker.leaderships().stream().anyMatch(Leadership::isLeading);
    }
}
