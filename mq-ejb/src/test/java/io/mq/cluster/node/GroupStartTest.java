package io.mq.cluster.node;

import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.broker.Broker;
import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.cluster.ClusterDescription.Role;
import io.mq.core.cluster.ClusterDescription.Shard;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a consumer group's start position survives a change of the group coordinator, with one shard and with
 * several.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class GroupStartTest {

    private static final Duration SOON = LocalCluster.SOON;
    private static final int PARTITIONS = 4;

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @AfterEach
    void stopNodes() throws IOException {
        cluster.close();
    }

    private void start(int shards) {
        cluster = LocalCluster.withShards(shards, "n1", "n2", "n3");
        List.of("n1", "n2", "n3").forEach(nodeId -> cluster.start(nodeId, directory.resolve(nodeId)));
        await().atMost(SOON)
                .until(() -> cluster.describe().shards().stream()
                                .filter(GroupStartTest::hasAllVotes)
                                .count()
                        == shards);
        // Balancing starts when the nodes are ready, and would end the test's subscriptions.
        await().atMost(SOON)
                .until(() -> IntStream.range(0, shards)
                                .mapToObj(cluster::leaderId)
                                .distinct()
                                .count()
                        == shards);
    }

    private static boolean hasAllVotes(Shard shard) {
        return shard.replicas().stream()
                        .filter(replica -> replica.role() == Role.LEADER || replica.role() == Role.FOLLOWER)
                        .count()
                == 3;
    }

    /**
     * Subscribes at the group coordinator until the assertion holds. Like a client, it subscribes again if an election
     * ends the subscription, which a pause of the JVM can cause at any time.
     */
    private void joinUntil(int credit, Consumer<RecordingSubscriber> assertion) {
        var request = new SubscribeRequest("t", "g", "c", "test", OptionalInt.empty(), StartPosition.LATEST);
        AtomicReference<RecordingSubscriber> member = new AtomicReference<>();
        await().atMost(SOON).ignoreExceptionsMatching(clusterChange()).untilAsserted(() -> {
            if (member.get() == null) {
                RecordingSubscriber subscriber = new RecordingSubscriber(credit);
                Broker coordinator = groupCoordinator();
                coordinator.caughtUp().join();
                coordinator.consumers().subscribe(request, subscriber);
                member.set(subscriber);
            }
            if (member.get().end() != null) {
                throw member.getAndSet(null).end();
            }
            assertion.accept(member.get());
        });
    }

    private Broker groupCoordinator() {
        return cluster.leader().broker();
    }

    private void publish(int partition, String payload) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .until(() -> groupCoordinator()
                                .publisher()
                                .publish(new PublishRequest(
                                        "t",
                                        OptionalInt.of(partition),
                                        Records.record(payload),
                                        false,
                                        Optional.empty()))
                                .join()
                        != null);
    }

    private void publishToAll(String payload) {
        IntStream.range(0, PARTITIONS).forEach(partition -> publish(partition, payload + partition));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void uncommittedMessagesAreDeliveredByTheNextGroupCoordinator(int shards) throws IOException {
        start(shards);
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange())
                .until(() -> groupCoordinator()
                                .topics()
                                .create("t", PARTITIONS, TopicConfig.DEFAULTS)
                                .join()
                        != null);
        publishToAll("old");
        joinUntil(
                0,
                member -> assertThat(groupCoordinator().groups().offsets("g", "t"))
                        .extracting(GroupPartition::position)
                        .hasSize(PARTITIONS)
                        .allMatch(position -> position.isPresent()));
        publishToAll("new");
        cluster.stop(cluster.leaderId(0));
        joinUntil(
                Integer.MAX_VALUE,
                member -> assertThat(member.payloads()).containsExactlyInAnyOrder("new0", "new1", "new2", "new3"));
    }
}
