package io.mq.kafka.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.TestKafka;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataTest {

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with("mq.kafka.default-partitions=4");

    private static Topic create(String name, int partitions) {
        return kafka.broker()
                .topics()
                .create(name, partitions, TopicConfig.DEFAULTS)
                .join()
                .topic();
    }

    private static MetadataRequestData request(String... names) {
        return new MetadataRequestData()
                .setTopics(Arrays.stream(names)
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList());
    }

    private static List<Errors> errors(MetadataRequestData request) {
        MetadataResponseData response = kafka.connect().call(request, 12);
        assertThat(response.topics()).allMatch(topic -> topic.name() != null);
        return response.topics().stream()
                .map(topic -> Errors.forCode(topic.errorCode()))
                .toList();
    }

    @Test
    void adminClientSeesTheNodeAndItsTopics() throws Exception {
        Uuid id = TopicIds.of(create("seen", 3));
        Admin admin = kafka.admin();

        DescribeClusterResult cluster = admin.describeCluster();
        Node node = cluster.controller().get();
        TopicDescription topic = admin.describeTopics(
                        TopicCollection.ofTopicIds(List.of(id)),
                        new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .allTopicIds()
                .get()
                .get(id);

        assertThat(node.host() + ":" + node.port()).isEqualTo(kafka.bootstrapServers());
        assertThat(cluster.nodes().get()).containsExactly(node);
        assertThat(cluster.clusterId().get()).hasSize(22);
        assertThat(admin.listTopics().names().get()).contains("seen");
        assertThat(topic.name()).isEqualTo("seen");
        assertThat(topic.authorizedOperations()).contains(AclOperation.READ, AclOperation.WRITE);
        assertThat(topic.partitions()).hasSize(3).allSatisfy(partition -> {
            assertThat(partition.leader()).isEqualTo(node);
            assertThat(partition.isr()).containsExactly(node);
        });
        assertThat(admin.describeTopics(List.of("seen"))
                        .allTopicNames()
                        .get()
                        .get("seen")
                        .topicId())
                .isEqualTo(id);
    }

    @Test
    void everyVersionIsServed() {
        create("versions", 2);
        for (int version = 0; version <= 13; version++) {
            MetadataResponseData response = kafka.connect().call(request("versions", "versions", "no/name"), version);

            assertThat(response.brokers()).hasSize(1);
            assertThat(response.topics()).hasSize(2);
            assertThat(response.topics().find("versions").partitions()).hasSize(2);
            assertThat(response.topics().find("no/name").errorCode()).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        }
    }

    @Test
    void emptyListMeansAllTopicsOnlyInVersionZero() {
        create("listed", 1);

        assertThat(kafka.connect().<MetadataResponseData>call(request(), 0).topics())
                .extracting(MetadataResponseTopic::name)
                .contains("listed");
        assertThat(kafka.connect().<MetadataResponseData>call(request(), 1).topics())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connect-offsets",
                "_schemas",
                "__debezium-heartbeat.shop",
                "shop.public.order_lines",
                "app-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog",
                "mm2-offset-syncs.east.internal",
                "sink.dlq"
            })
    void missingTopicIsCreatedOnlyOnRequest(String name) {
        assertThat(errors(request(name).setAllowAutoTopicCreation(false)))
                .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(errors(request(name))).containsExactly(Errors.NONE);
        assertThat(kafka.broker().topics().find(name)).map(Topic::partitions).hasValue(4);
    }

    @Test
    void settingForbidsCreation() throws IOException {
        kafka.set("mq.kafka.auto-create-topics=false").restart();
        try {
            assertThat(errors(request("unwanted"))).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } finally {
            kafka.set("mq.kafka.auto-create-topics=true").restart();
        }
    }

    @Test
    void namesAreLimitedAsInKafka() {
        assertThat(errors(request("x".repeat(249), "x".repeat(250), "", "..", "tmp.0123456789abcdef")))
                .containsExactly(
                        Errors.NONE,
                        Errors.INVALID_TOPIC_EXCEPTION,
                        Errors.INVALID_TOPIC_EXCEPTION,
                        Errors.INVALID_TOPIC_EXCEPTION,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void recreatedTopicHasAnotherId() {
        Uuid before = TopicIds.of(create("again", 1));
        kafka.broker().topics().delete("again").join();
        Uuid after = TopicIds.of(create("again", 1));
        Uuid ofOtherTime = new Uuid(after.getMostSignificantBits() + 1, after.getLeastSignificantBits());

        assertThat(errors(new MetadataRequestData()
                        .setTopics(List.of(before, after, ofOtherTime).stream()
                                .map(id -> new MetadataRequestTopic().setTopicId(id))
                                .toList())))
                .containsExactly(Errors.UNKNOWN_TOPIC_ID, Errors.NONE, Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void internalTopicsOfKafkaAreNotAutoCreatedButAnExistingOneIsServed() {
        MetadataRequestData request = request("__consumer_offsets", "__transaction_state", "__share_group_state");

        assertThat(errors(request)).containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(kafka.broker().topics().find("__consumer_offsets")).isEmpty();

        create("__consumer_offsets", 1);
        assertThat(errors(request("__consumer_offsets", "__ordinary"))).containsOnly(Errors.NONE);
    }
}
