package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.laggingRead;
import static io.mq.core.error.ExpectedErrors.slowNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.Broker;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two nodes, of which n1 starts with a clock that is two hours ahead. */
@Tag("slow")
class ClockSkewTest {

    private static final TopicConfig HOUR = TopicConfig.DEFAULTS
            .with(TopicSetting.RETENTION, Duration.ofHours(1))
            .with(TopicSetting.TTL, Duration.ofHours(1));

    private final LocalCluster cluster = LocalCluster.of("n1", "n2");

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster.set("mq.retention.interval", "100ms");
        cluster.setClockSkew("n1", Duration.ofHours(2));
        cluster.start("n1", directory.resolve("n1"));
        cluster.start("n2", directory.resolve("n2"));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    /** Runs a call while the given node leads. */
    private <T> T atLeader(String nodeId, Supplier<CompletableFuture<T>> call) {
        return await().atMost(SOON)
                .ignoreExceptionsMatching(slowNode().or(laggingRead()))
                .until(
                        () -> {
                            broker(nodeId).cluster().transfer("0", nodeId).join();
                            return call.get().join();
                        },
                        result -> true);
    }

    private Broker broker(String nodeId) {
        return cluster.node(nodeId).broker();
    }

    private void publish(String nodeId, String topic, TopicConfig config) {
        PublishRequest request = new PublishRequest(topic, OptionalInt.empty(), record(), false, Optional.empty());
        atLeader(nodeId, () -> broker(nodeId).topics().create(topic, 1, config));
        atLeader(nodeId, () -> broker(nodeId).publisher().publish(request));
    }

    private CompletableFuture<AppendCommand.Appended> appendWithRightTime(Topic topic) {
        RecordBatch batch = RecordBatch.of(List.of(record()));
        batch.stampAppendTime(System.currentTimeMillis());
        return cluster.node("n1").clusterNode().data(0).journal().submit(new AppendCommand(topic.partition(0), batch));
    }

    private static Record record() {
        return new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
    }

    private void awaitDeletion(String nodeId, String topic, TopicConfig config) {
        publish(nodeId, topic, config);
        await().atMost(SOON).until(() -> broker(nodeId).topics().describe(topic).messages() == 0);
    }

    private void assertKeptBy(String nodeId, String topic) {
        // Retention checks the topics in alphabetical order.
        awaitDeletion(nodeId, "z", TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true));
        assertThat(broker(nodeId).topics().describe(topic).messages()).isPositive();
        var fetched = atLeader(nodeId, () -> broker(nodeId).reader().fetch(topic, 0, 0, 1, 1000, Duration.ZERO));
        assertThat(fetched.messages()).hasSize(1);
    }

    private void awaitReadyWithProblem(String text) {
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(broker("n1").status().health().problems()).anyMatch(problem -> problem.contains(text));
            assertThat(broker("n1").status().health().isReady()).isTrue();
        });
    }

    @Test
    void wrongClockIsReportedAndExpiresNothingEarly() {
        awaitReadyWithProblem("no majority decides");
        Topic topic = atLeader("n1", () -> broker("n1").topics().create("earlier", 1, HOUR))
                .topic();
        assertThat(topic.createdAt()).isAfter(Instant.now().plus(Duration.ofHours(1)));
        atLeader("n1", () -> appendWithRightTime(topic));
        assertKeptBy("n1", "earlier");

        cluster.setClockSkew("n1", Duration.ZERO);
        await().atMost(SOON).until(() -> broker("n1").clock().problem().isEmpty());

        cluster.setClockSkew("n1", Duration.ofHours(-2));
        publish("n1", "stepped", HOUR);
        awaitReadyWithProblem("behind the cluster time");
        assertKeptBy("n2", "stepped");

        cluster.setClockSkew("n1", Duration.ofHours(2));
        assertKeptBy("n1", "stepped");
        awaitDeletion("n1", "brief", TopicConfig.DEFAULTS.with(TopicSetting.RETENTION, Duration.ofSeconds(1)));
    }
}
