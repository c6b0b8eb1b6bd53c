package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.slowNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.BrokerStatus;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.NioDisk;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.ejb.derby.DerbyCheckpointStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests clusters with a node or the data of an older release. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class UpgradeTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int OLDER = FeatureLevels.OLDEST_WRITTEN - 1;

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    private void startWithANodeOfThePreviousRelease(int shards) {
        cluster = LocalCluster.withShards(shards, "n1", "n2", "n3");
        cluster.setKnownLevel("n3", FeatureLevels.OLDEST_WRITTEN);
        start(NODES);
        await().atMost(SOON).until(() -> cluster.shard(shards - 1).replicas().size() == 3);
        cluster.publish("before");
        awaitReadyAt(FeatureLevels.OLDEST_WRITTEN, NODES);
    }

    @AfterEach
    void stopAll() throws IOException {
        cluster.close();
    }

    @Test
    void featureLevelRisesOnlyWhenAllNodesSupportIt() {
        startWithANodeOfThePreviousRelease(1);
        assertThat(cluster.describe().featureLevelKnown()).isEqualTo(FeatureLevels.NEWEST);
        assertThat(refusalOfUpgrade().reason()).isEqualTo(Reason.NODE_NOT_READY);
        assertThat(refusalOfUpgrade()).hasMessageContaining("'n3'");

        cluster.setKnownLevel("n3", FeatureLevels.NEWEST);
        upgrade();

        awaitReadyAt(FeatureLevels.NEWEST, NODES);
        cluster.publish("after");
    }

    @Test
    void nodeBelowFeatureLevelCannotJoinAndReasonIsReported() throws IOException {
        startWithANodeOfThePreviousRelease(1);
        cluster.setKnownLevel("n3", FeatureLevels.NEWEST);
        upgrade();
        cluster.stop("n3");

        cluster.setKnownLevel("n3", FeatureLevels.OLDEST_WRITTEN);
        cluster.start("n3", directory.resolve("anew"));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(cluster.describe().nodes())
                        .filteredOn(node -> node.nodeId().equals("n3"))
                        .flatExtracting(ClusterDescription.Node::problems)
                        .anySatisfy(problem -> assertThat(problem).contains("supports only levels up to 10")));
        assertThat(cluster.node("n3").clusterNode().isMember()).isFalse();
        cluster.publish("after");
    }

    @Test
    void olderDataIsRaisedInEveryShardAlthoughANodeIsLost() throws IOException {
        stopWithOlderData(2);

        start(List.of("n1", "n2"));

        awaitReadyAt(FeatureLevels.NEWEST, List.of("n1", "n2"));
        cluster.publish("after");
    }

    @Test
    void olderDataIsNotServedUntilEveryRunningNodeHasThePreviousRelease() throws IOException {
        stopWithOlderData(1);
        cluster.setKnownLevel("n3", OLDER);
        start(List.of("n3", "n1", "n2"));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(status("n1").health().problems())
                        .anyMatch(problem -> problem.contains("0.5.0 or older")));
        assertThat(NODES)
                .map(this::status)
                .noneMatch(BrokerStatus::isReady)
                .allMatch(node -> node.featureLevel() == OLDER);

        cluster.setKnownLevel("n3", FeatureLevels.OLDEST_WRITTEN);
        awaitReadyAt(FeatureLevels.OLDEST_WRITTEN, NODES);
        cluster.publish("after");
    }

    @Test
    void leaderThatSeesNoMajorityDoesNotRaiseOlderDataBeyondItsVoters() throws IOException {
        stopWithOlderData(1);
        cluster.setKnownLevel("n3", FeatureLevels.NEWEST);
        for (String viewer : NODES) {
            NODES.stream().filter(other -> !other.equals(viewer)).forEach(other -> cluster.hide(other, viewer));
        }
        start(NODES);
        await().atMost(SOON)
                .until(() -> NODES.stream()
                        .anyMatch(nodeId ->
                                cluster.node(nodeId).clusterNode().leadership(0).isLeading()));

        cluster.setKnownLevel("n3", FeatureLevels.OLDEST_WRITTEN);
        cluster.revealAll();

        awaitReadyAt(FeatureLevels.OLDEST_WRITTEN, NODES);
    }

    private void stopWithOlderData(int shards) throws IOException {
        startWithANodeOfThePreviousRelease(shards);
        cluster.stopAll();
        for (String nodeId : NODES) {
            for (ShardDirectory shard : DataDirectory.shards(new NioDisk(), directory.resolve(nodeId))) {
                try (CheckpointStore store = DerbyCheckpointStore.open(shard.checkpoint())) {
                    StateImage image = store.load();
                    Map<String, Long> numbers = new HashMap<>(image.rows(FeatureLevel.NUMBERS));
                    numbers.put(FeatureLevel.LEVEL, (long) OLDER);
                    store.replace(image.with(FeatureLevel.NUMBERS, numbers));
                }
            }
        }
    }

    private void start(List<String> nodeIds) {
        nodeIds.forEach(nodeId -> cluster.start(nodeId, directory.resolve(nodeId)));
    }

    private BrokerStatus status(String nodeId) {
        return cluster.node(nodeId).broker().status();
    }

    private void awaitReadyAt(int level, List<String> nodeIds) {
        await().atMost(SOON).until(() -> nodeIds.stream().map(this::status).allMatch(BrokerStatus::isReady));
        await().atMost(SOON)
                .until(() -> nodeIds.stream().map(this::status).allMatch(node -> node.featureLevel() == level));
    }

    private void upgrade() {
        await().atMost(SOON)
                .ignoreExceptionsMatching(slowNode())
                .until(() ->
                        cluster.node("n1").broker().cluster().upgrade().join().featureLevel() == FeatureLevels.NEWEST);
    }

    private BrokerException refusalOfUpgrade() {
        try {
            cluster.node("n1").broker().cluster().upgrade().join();
        } catch (CompletionException e) {
            return (BrokerException) e.getCause();
        }
        throw new AssertionError("the upgrade was ended");
    }
}
