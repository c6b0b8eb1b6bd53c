package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.slowNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a cluster in which one node runs an older version of mq. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class UpgradeTest {

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void startWithAnOldNode() {
        cluster = LocalCluster.of("n1", "n2", "n3");
        cluster.setOld("n3", true);
        List.of("n1", "n2", "n3").forEach(nodeId -> cluster.start(nodeId, directory.resolve(nodeId)));
        await().atMost(SOON).until(() -> cluster.shard(0).replicas().size() == 3);
        cluster.publish("before");
    }

    @AfterEach
    void stopAll() throws IOException {
        cluster.close();
    }

    @Test
    void featureLevelRisesOnlyWhenAllNodesSupportIt() {
        assertThat(cluster.describe().featureLevel()).isEqualTo(FeatureLevels.FIRST);
        assertThat(cluster.describe().featureLevelKnown()).isEqualTo(FeatureLevels.NEWEST);
        assertThat(refusalOfUpgrade().reason()).isEqualTo(Reason.NODE_NOT_READY);
        assertThat(refusalOfUpgrade()).hasMessageContaining("'n3'");

        cluster.setOld("n3", false);
        upgrade();

        for (String nodeId : List.of("n1", "n2", "n3")) {
            await().atMost(SOON)
                    .until(() -> cluster.node(nodeId).broker().status().featureLevel() == FeatureLevels.NEWEST);
        }
        cluster.publish("after");
    }

    @Test
    void nodeBelowFeatureLevelCannotJoinAndReasonIsReported() throws IOException {
        cluster.setOld("n3", false);
        upgrade();
        cluster.stop("n3");

        cluster.setOld("n3", true);
        cluster.start("n3", directory.resolve("anew"));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(cluster.describe().nodes())
                        .filteredOn(node -> node.nodeId().equals("n3"))
                        .flatExtracting(ClusterDescription.Node::problems)
                        .anySatisfy(problem -> assertThat(problem).contains("supports only levels up to 1")));
        assertThat(cluster.node("n3").clusterNode().isMember()).isFalse();
        cluster.publish("after");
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
