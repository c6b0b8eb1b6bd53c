package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.LoopbackPorts;
import io.mq.core.cluster.ClusterDescription.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Restarts nodes with their data at other cluster addresses. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class MovedNodesTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

    @TempDir
    private Path directory;

    private final LocalCluster cluster = LocalCluster.withShards(2, NODES.toArray(String[]::new));

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private void start(String node) {
        cluster.start(node, directory.resolve(node));
    }

    /** A restarted node reports a problem until it has heard from the leader of every shard and caught up. */
    private void awaitReplication(List<String> nodes) {
        cluster.publish("message");
        await().atMost(LocalCluster.SOON)
                .untilAsserted(() -> assertThat(nodes).allSatisfy(id -> {
                    ClusterNode node = cluster.node(id).clusterNode();
                    assertThat(node.statistics().shards()).noneMatch(shard -> shard.role() == Role.ABSENT);
                    assertThat(node.problems()).isEmpty();
                    assertThat(node.isMember()).isTrue();
                }));
    }

    @Test
    void votersAndObserversReplicateAfterMoving() throws IOException {
        NODES.forEach(this::start);
        awaitReplication(NODES);

        String leader = cluster.leaderId(0);
        cluster.stop(leader);
        int originalPort = cluster.move(leader, LoopbackPorts.free());
        start(leader);
        awaitReplication(NODES);

        // All nodes move at once, each to the address that the Raft configuration has for another node.
        cluster.stopAll();
        cluster.move(leader, originalPort);
        int port = cluster.logPort("n4") - 1;
        for (String node : NODES) {
            port = cluster.move(node, port);
        }
        NODES.subList(0, 3).forEach(this::start);
        awaitReplication(NODES.subList(0, 3));

        // Replacing a replica writes a configuration that has the outdated addresses of the others.
        cluster.start("n4", directory.resolve("empty"));
        awaitReplication(NODES);
    }
}
