package io.mq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.group.KafkaGroupId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.kafka.KafkaGroupState;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestKafka;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka clients see their own group ids, although mq stores groups under names with fewer characters. */
class GroupIdsTest {

    @RegisterExtension
    final TestKafka kafka = TestKafka.with();

    @BeforeEach
    void createTopic() {
        kafka.broker().topics().create("t", 1, TopicConfig.DEFAULTS).join();
    }

    private ClassicMember client(String id) {
        return new ClassicMember(kafka.connect(), id, "t");
    }

    private void commit(String id, long offset) {
        assertThat(client(id).commit(offset)).isEqualTo(Errors.NONE);
    }

    private static long committed(Admin admin, String id) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = admin.listConsumerGroupOffsets(id)
                .partitionsToOffsetAndMetadata()
                .get();
        return offsets.get(new TopicPartition("t", 0)).offset();
    }

    private List<String> listed() {
        ListGroupsResponseData response = kafka.connect().call(new ListGroupsRequestData(), 4);
        assertThat(response.errorCode()).isZero();
        return response.groups().stream().map(ListedGroup::groupId).toList();
    }

    private Errors delete(String id) {
        DeleteGroupsResponseData response =
                kafka.connect().call(new DeleteGroupsRequestData().setGroupsNames(List.of(id)), 2);
        return Errors.forCode(response.results().find(id).errorCode());
    }

    private String refusalOf(String id) {
        FindCoordinatorResponseData response = kafka.connect().call(new FindCoordinatorRequestData().setKey(id), 3);
        assertThat(response.errorCode()).isEqualTo(Errors.INVALID_GROUP_ID.code());
        return response.errorMessage();
    }

    @Test
    void groupsWithOnlyOffsetsKeepTheirIdsAcrossARestart() throws Exception {
        List<String> ids = List.of(
                "back:billing",
                "orders_3A",
                "app_2024",
                ".",
                "..",
                " a\0\n😀 ",
                "я".repeat(42),
                "я".repeat(255),
                "x".repeat(249),
                "x".repeat(255),
                "x".repeat(254) + "y",
                "語".repeat(KafkaGroupId.CHARS_MAX));
        ids.forEach(id -> commit(id, ids.indexOf(id)));
        kafka.restart();

        assertThat(listed()).containsExactlyInAnyOrderElementsOf(ids);
        Admin admin = kafka.admin();
        for (String id : ids) {
            assertThat(committed(admin, id)).isEqualTo(ids.indexOf(id));
            assertThat(admin.describeConsumerGroups(List.of(id))
                            .all()
                            .get()
                            .get(id)
                            .groupId())
                    .isEqualTo(id);
            assertThat(delete(id)).isEqualTo(Errors.NONE);
        }
        assertThat(listed()).isEmpty();
        assertThatThrownBy(() -> admin.describeConsumerGroups(List.of("back:billing"))
                        .all()
                        .get())
                .hasMessageContaining("back:billing");
    }

    @Test
    void groupsWithOnlyMembersKeepTheirIdsAcrossARestart() throws IOException {
        ClassicMember member = client("я".repeat(255)).join();
        new ModernMember(kafka, "new:protocol", "m").subscribe("t").awaitPartitions("t/0");
        kafka.restart();

        assertThat(listed()).containsExactlyInAnyOrder("я".repeat(255), "new:protocol");
        assertThat(member.through(kafka.connect()).heartbeat()).isEqualTo(Errors.NONE);
    }

    /** Members keep their generation through an upgrade, and librdkafka commits nothing while its topics are idle. */
    @Test
    void groupsFromAnOlderReleaseLearnTheirIdsFromHeartbeats() throws IOException {
        ClassicMember classic = client("old:protocol").join();
        ModernMember modern =
                new ModernMember(kafka, "new:protocol", "m").subscribe("t").awaitPartitions("t/0");
        kafka.restartWith(image -> image.with(KafkaGroupState.IDS, Map.of()));
        assertThat(listed()).containsExactlyInAnyOrder("old_3Aprotocol", "new_3Aprotocol");

        assertThat(classic.through(kafka.connect()).heartbeat()).isEqualTo(Errors.NONE);
        modern.through(kafka.connect()).awaitPartitions("t/0");

        await().untilAsserted(() -> assertThat(listed()).containsExactlyInAnyOrder("old:protocol", "new:protocol"));
    }

    @Test
    void namesFollowTheDocumentedRule() {
        commit("back:billing", 0);
        commit("x".repeat(255), 0);

        assertThat(kafka.broker().groups().names())
                .containsExactly("back_3Abilling", "x".repeat(216) + "_D22609DA3AE3956CA4877056A8E580EE");
        assertThat(kafka.broker().groups().describe("back_3Abilling").kafkaId()).isEqualTo("back:billing");
    }

    @Test
    void groupWithoutAStoredIdLearnsItAndStillAnswersToItsName() throws Exception {
        kafka.broker().groups().commit("back_3Abilling", "t", 0, 0, "").join();
        commit("back_3Abilling", 1);
        Admin admin = kafka.admin();
        assertThat(committed(admin, "back:billing")).isEqualTo(1);
        assertThat(listed()).containsExactly("back_3Abilling");

        commit("back:billing", 2);
        assertThat(committed(admin, "back_3Abilling")).isEqualTo(2);
        commit("back_3Abilling", 3);
        assertThat(committed(admin, "back:billing")).isEqualTo(3);
        assertThat(listed()).containsExactly("back:billing");
    }

    @Test
    void secondIdWithTheSameNameIsRefusedUntilTheGroupIsDeleted() throws Exception {
        commit("app_2024", 1);
        assertThat(client("app 24").commit(2)).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(client("app 24").tryJoin()).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(delete("app 24")).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(refusalOf("app 24")).contains("'app_2024'", "use another group.id");
        assertThat(committed(kafka.admin(), "app_2024")).isEqualTo(1);

        assertThat(delete("app_2024")).isEqualTo(Errors.NONE);
        commit("app 24", 2);
        assertThat(listed()).containsExactly("app 24");
        assertThat(delete("app 24")).isEqualTo(Errors.NONE);
        commit("app_2024", 3);
        assertThat(listed()).containsExactly("app_2024");
    }

    @Test
    void floodOfCommitsLeavesRoomToJoinWithAnIdThatIsStored() {
        RawClient client = kafka.connect();
        assertThat(new ClassicMember(client, "first", "t").commit(0)).isEqualTo(Errors.NONE);
        MemoryAccount memory = kafka.broker().memory().account(Share.CONNECTIONS);
        memory.charge(memory.limit() / 4 * 3 - memory.used() - 100_000);
        assertThat(IntStream.range(0, 50).mapToObj(i -> new ClassicMember(client, "flood:" + i, "t").commit(0)))
                .endsWith(Errors.COORDINATOR_NOT_AVAILABLE);

        new ClassicMember(client, "app_2024", "t").join();
    }

    @Test
    void idAboveTheLimitIsRefused() {
        String id = "x".repeat(KafkaGroupId.CHARS_MAX + 1);
        assertThat(client(id).commit(0)).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(refusalOf(id)).contains("may have 1024 characters, found 1025");
        assertThat(listed()).isEmpty();
    }
}
