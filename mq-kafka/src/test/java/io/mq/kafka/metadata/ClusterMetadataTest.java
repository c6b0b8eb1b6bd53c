package io.mq.kafka.metadata;

import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.slowNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.RawClient;
import io.mq.kafka.ScramClient;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestKafkaCluster;
import io.mq.kafka.TestKafkaCluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a single shard, because only then do followers refuse most commands. One cluster serves all steps. */
@Tag("slow")
class ClusterMetadataTest {

    private final TestKafkaCluster cluster = new TestKafkaCluster();

    @Test
    void everyNodeServesClientsAcrossALeaderChange(@TempDir Path directory) throws IOException {
        try (cluster) {
            cluster.start(directory, 1);

            eventually(this::followerCreatesATopic);
            eventually(this::allNodesAgreeOnTheBrokersAndTheLeader);
            MetadataResponseData before = await().atMost(TestKafka.TIMEOUT)
                    .ignoreExceptionsMatching(RawClient.DISCONNECTED)
                    .until(
                            () -> metadata(follower(), "orders", false),
                            known -> known.brokers().size() == 3);
            eventually(this::followerAltersAndDeletesATopic);
            followerNeverReportsANewTopicAsUnknown();
            eventually(this::allNodesSendTheSameScramDecoy);

            cluster.stop(cluster.leader(0));
            eventually(this::allNodesAgreeOnTheBrokersAndTheLeader);
            eventually(() -> {
                MetadataResponseData after = metadata(follower(), "orders", false);
                assertThat(after.clusterId()).isEqualTo(before.clusterId());
                assertThat(before.brokers())
                        .containsAll(after.brokers().stream()
                                .map(MetadataResponseBroker::duplicate)
                                .toList());
            });

            Member deaf = cluster.leader(0);
            deaf.server().close();
            eventually(() -> leaderWithoutListenerIsReported(deaf));

            cluster.stop(deaf);
            eventually(this::nodeWithoutAMajoritySendsClientsElsewhere);
        }
    }

    private void allNodesSendTheSameScramDecoy() throws IOException {
        String first = decoy(follower());
        for (Member member : cluster.running()) {
            assertThat(decoy(member)).isEqualTo(first);
        }
    }

    private static String decoy(Member member) throws IOException {
        try (RawClient client = member.connect()) {
            return ScramClient.start(client, "nobody").saltAndIterations();
        }
    }

    /** A busy machine can cause an election at any time. */
    private static void eventually(ThrowingRunnable step) {
        await().atMost(TestKafka.TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsMatching(slowNode().or(RawClient.DISCONNECTED))
                .untilAsserted(step);
    }

    private Member follower() {
        Member leader = cluster.leader(0);
        return cluster.running().stream()
                .filter(member -> !member.equals(leader))
                .findAny()
                .orElseThrow();
    }

    private static <R extends ApiMessage> R call(Member member, ApiMessage request, Class<R> type) throws IOException {
        try (RawClient client = member.connect()) {
            return type.cast(client.call(request, request.highestSupportedVersion()));
        }
    }

    private static MetadataResponseData metadata(Member member, String topic, boolean mayCreate) throws IOException {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)))
                .setAllowAutoTopicCreation(mayCreate);
        return call(member, request, MetadataResponseData.class);
    }

    private static Errors error(Member member, String topic, boolean mayCreate) throws IOException {
        return Errors.forCode(
                metadata(member, topic, mayCreate).topics().find(topic).errorCode());
    }

    private static MetadataResponsePartition onlyPartition(MetadataResponseData response) {
        return assertThat(response.topics().find("orders").partitions())
                .singleElement()
                .actual();
    }

    private void followerCreatesATopic() throws IOException {
        assertThat(error(follower(), "orders", true)).isEqualTo(Errors.NONE);
    }

    private void allNodesAgreeOnTheBrokersAndTheLeader() throws IOException {
        for (Member member : cluster.running()) {
            MetadataResponseData response = metadata(member, "orders", false);
            int leader = onlyPartition(response).leaderId();

            assertThat(response.brokers())
                    .map(MetadataResponseBroker::port)
                    .containsExactlyInAnyOrderElementsOf(
                            cluster.running().stream().map(Member::port).toList());
            assertThat(response.brokers().find(leader))
                    .isNotNull()
                    .returns(cluster.leader(0).port(), MetadataResponseBroker::port);
            assertThat(response.controllerId()).isEqualTo(leader);
        }
    }

    private void followerAltersAndDeletesATopic() throws IOException {
        assertThat(error(follower(), "brief", true)).isEqualTo(Errors.NONE);
        AlterConfigsResource resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("brief");
        resource.configs().add(new AlterableConfig().setName("retention.bytes").setValue("7"));
        IncrementalAlterConfigsRequestData change = new IncrementalAlterConfigsRequestData();
        change.resources().add(resource);
        DeleteTopicsRequestData deletion = new DeleteTopicsRequestData()
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName("brief")));

        assertThat(call(follower(), change, IncrementalAlterConfigsResponseData.class)
                        .responses())
                .allMatch(response -> response.errorCode() == 0);
        assertThat(cluster.leader(0)
                        .broker()
                        .topics()
                        .describe("brief")
                        .topic()
                        .config()
                        .retentionBytes())
                .hasValue(7);
        assertThat(call(follower(), deletion, DeleteTopicsResponseData.class).responses())
                .allMatch(response -> response.errorCode() == 0);
        assertThat(cluster.leader(0).broker().topics().find("brief")).isEmpty();
    }

    private void followerNeverReportsANewTopicAsUnknown() {
        List<Errors> errors = new ArrayList<>();
        await().atMost(TestKafka.TIMEOUT)
                .pollInSameThread()
                .ignoreExceptionsMatching(clusterChange().or(RawClient.DISCONNECTED))
                .until(() -> {
                    String name = "new-" + errors.size();
                    Member follower = follower();
                    cluster.leader(0)
                            .broker()
                            .topics()
                            .create(name, 1, TopicConfig.DEFAULTS)
                            .join();
                    errors.add(error(follower, name, false));
                    return errors.size() == 20;
                });

        assertThat(errors).isSubsetOf(Errors.NONE, Errors.LEADER_NOT_AVAILABLE);
    }

    private void leaderWithoutListenerIsReported(Member deaf) throws IOException {
        if (!cluster.leader(0).equals(deaf)) {
            deaf.broker().cluster().transfer("0", deaf.node().nodeId()).join();
        }
        MetadataResponseData response = metadata(follower(), "orders", false);

        assertThat(response.brokers()).hasSize(1);
        assertThat(onlyPartition(response).errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
        assertThat(follower().broker().status().warnings()).anyMatch(warning -> warning.contains("set mq.kafka.addr"));
    }

    private void nodeWithoutAMajoritySendsClientsElsewhere() throws IOException {
        try (RawClient client = cluster.running().get(0).connect()) {
            client.send(new MetadataRequestData().setTopics(null), 12);
            assertThat(client.isClosedByServer()).isTrue();
        }
    }
}
