package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.core.broker.Broker;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.command.FeatureLevels;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterGroupExpiryTest {

    @Test
    void survivorsExpireIdleGroupsAndReportTheOneThatHoldsMessagesBack(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1", "n2", "n3")) {
            cluster.set("mq.retention.interval", "200ms");
            cluster.set("mq.groups.expiration", "2s");
            cluster.set("mq.groups.absence-warning", "2s");
            List<String> nodes = List.of("n1", "n2", "n3");
            nodes.forEach(id -> cluster.start(id, directory.resolve(id)));
            await().atMost(SOON)
                    .until(() -> nodes.stream()
                            .allMatch(id -> cluster.node(id).broker().status().featureLevel() == FeatureLevels.NEWEST));
            retry(cluster, broker -> broker.topics().create("plain", 2, TopicConfig.DEFAULTS));
            retry(
                    cluster,
                    broker -> broker.topics()
                            .create("settled", 1, TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true)));
            retry(cluster, broker -> broker.groups().commit("holding", "settled", 0, 0, ""));
            Record record = new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
            retry(
                    cluster,
                    broker -> broker.publisher()
                            .publish(
                                    new PublishRequest("settled", OptionalInt.of(0), record, false, Optional.empty())));
            for (String group : List.of("a", "b", "c", "d")) {
                retry(cluster, broker -> broker.groups().commit(group, "plain", 0, 0, ""));
                retry(cluster, broker -> broker.groups().commit(group, "plain", 1, 0, ""));
            }

            String stopped = cluster.leaderId(0);
            cluster.stop(stopped);

            nodes.stream()
                    .filter(id -> !id.equals(stopped))
                    .map(id -> cluster.node(id).broker())
                    .forEach(broker -> await().atMost(SOON).untilAsserted(() -> {
                        assertThat(broker.groups().names()).containsExactly("holding");
                        assertThat(broker.status().health().problems())
                                .anyMatch(problem -> problem.contains("mq group delete holding"));
                    }));
        }
    }

    private static void retry(LocalCluster cluster, Function<Broker, CompletableFuture<?>> call) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .untilAsserted(() -> call.apply(cluster.leader().broker()).join());
    }
}
