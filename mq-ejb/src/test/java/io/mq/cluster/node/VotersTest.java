package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.slowNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.BrokerHealth;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.cluster.ClusterDescription.Replica;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterDescription.Shard;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests five complete brokers with two shards, each of which has three voters. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class VotersTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void startFive() {
        cluster = LocalCluster.withShards(2, NODES.toArray(String[]::new));
        NODES.forEach(nodeId -> cluster.start(nodeId, directory.resolve(nodeId)));
        awaitVoters(NODES);
    }

    @AfterEach
    void stopAll() throws IOException {
        cluster.close();
    }

    private static boolean votes(Replica replica) {
        return replica.role() == Role.LEADER || replica.role() == Role.FOLLOWER;
    }

    /**
     * Waits until each shard has three voters, with the remaining nodes as observers. The voters must also be balanced:
     * the number of shards in which a node votes may differ by at most one between nodes.
     */
    private void awaitVoters(List<String> nodes) {
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(() -> {
            ClusterDescription description = cluster.describe();
            Map<String, Integer> votes = new TreeMap<>();
            nodes.forEach(node -> votes.put(node, 0));
            assertThat(description.shards()).hasSize(2).allSatisfy(shard -> {
                assertThat(shard.replicas()).extracting(Replica::nodeId).containsExactlyInAnyOrderElementsOf(nodes);
                assertThat(shard.replicas()).filteredOn(VotersTest::votes).hasSize(3);
                assertThat(shard.replicas())
                        .filteredOn(replica -> !votes(replica))
                        .extracting(Replica::role)
                        .containsOnly(Role.OBSERVER);
                shard.replicas().stream()
                        .filter(VotersTest::votes)
                        .forEach(replica -> votes.merge(replica.nodeId(), 1, Integer::sum));
            });
            assertThat(Collections.max(votes.values()) - Collections.min(votes.values()))
                    .as("%s", votes)
                    .isLessThanOrEqualTo(1);
            assertThat(nodes).allMatch(node -> cluster.node(node).clusterNode().isMember());
            assertThat(nodes)
                    .flatMap(node -> cluster.node(node).clusterNode().problems())
                    .isEmpty();
        });
    }

    private ClusterOperations at(String nodeId) {
        return cluster.node(nodeId).broker().cluster();
    }

    /** Waits for {@link #findNodeWith} to succeed, because roles change briefly while leaders are being balanced. */
    private String nodeWith(Role... roles) {
        return await().atMost(SOON)
                .until(() -> findNodeWith(roles), Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the first node that has {@code roles[0]} in shard 0, {@code roles[1]} in shard 1, and so on. */
    private Optional<String> findNodeWith(Role... roles) {
        List<Shard> shards = cluster.describe().shards();
        return NODES.stream()
                .filter(node -> IntStream.range(0, roles.length)
                        .allMatch(shard -> shards.get(shard).replicas().stream()
                                .anyMatch(replica -> replica.nodeId().equals(node) && replica.role() == roles[shard])))
                .findFirst();
    }

    @Test
    void observerReplacesRemovedVoter() {
        cluster.publish("before");
        String observer = nodeWith(Role.OBSERVER);
        assertThat(at(observer).transfer("0", observer))
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.reason()).isEqualTo(Reason.NODE_NOT_READY))
                .withMessageContaining("is an observer of shard 0");
        String removed = cluster.leaderId(0);
        // On a busy machine the leadership transfer can time out, and must be retried.
        await().atMost(SOON)
                .ignoreExceptionsMatching(slowNode(Reason.MAJORITY_AT_RISK))
                .until(() ->
                        at(observer).remove(removed).thenApply(done -> true).join());
        List<String> left = new ArrayList<>(NODES);
        left.remove(removed);
        awaitVoters(left);
        cluster.publish("after");
    }

    @Test
    void nodesServeWithOneVoterAndOneObserverDownAndStayReadyIfOneShardHasNoMajority() throws IOException {
        cluster.publish("before");
        // Choose the two nodes to stop so that each shard loses at most one voter.
        String voter = nodeWith(Role.FOLLOWER, Role.OBSERVER);
        String observer = nodeWith(Role.OBSERVER);
        cluster.stop(voter);
        cluster.publish("two of three");
        cluster.stop(observer);
        cluster.publish("without an observer, too");
        cluster.start(voter, directory.resolve(voter));
        cluster.start(observer, directory.resolve(observer));
        awaitVoters(NODES);
        cluster.publish("after");

        // The observers of shard 0 are two of the voters of shard 1.
        List<String> left = new ArrayList<>(NODES);
        for (Replica replica : cluster.describe().shards().get(0).replicas()) {
            if (replica.role() == Role.OBSERVER) {
                cluster.stop(replica.nodeId());
                left.remove(replica.nodeId());
            }
        }
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(left)
                        .map(node -> cluster.node(node).broker().status().health())
                        .allMatch(BrokerHealth::isReady)
                        .flatMap(BrokerHealth::problems)
                        .anyMatch(problem -> problem.startsWith("shard 1: this node knows of no leader")));
    }
}
