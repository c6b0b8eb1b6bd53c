package io.mq.kafka.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.command.kafka.CoordinatorEpoch;
import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestUsers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Kafka's coordinator expects of its host, so that members in the consumer protocol keep reading. */
class CoordinatorHostTest {

    private static final long FAR_AHEAD = Long.MAX_VALUE / 2;

    @RegisterExtension
    final TestKafka kafka = TestKafka.with();

    private void create(String... topics) {
        for (String topic : topics) {
            kafka.broker().topics().create(topic, 1, TopicConfig.DEFAULTS).join();
        }
    }

    private ModernMember member(String id) {
        return new ModernMember(kafka, "g", id);
    }

    private KafkaGroups groups() {
        return kafka.broker().groups().kafka();
    }

    @Test
    void firstAssignmentHasATopicThatWasJustCreated() {
        for (int i = 0; i < 5; i++) {
            String topic = "t" + i;
            ModernMember member = new ModernMember(kafka, "g" + i, "m").subscribe(topic);
            create(topic);

            assertThat(member.nextAssignment()).containsExactly(topic + "/0");
        }
    }

    @Test
    void patternFindsATopicThatIsCreatedAfterARestart() throws IOException {
        create("t1");
        ModernMember other = new ModernMember(kafka, "other", "m").subscribe("t1", "x");
        other.awaitPartitions("t1/0");
        // Raises the version of the topics to what it will be after the restart and one more change.
        create("x");
        other.awaitPartitions("t1/0", "x/0");
        ModernMember member = member("m").subscribeToPattern("t.*").awaitPartitions("t1/0");

        kafka.restart();
        create("t2");
        other.through(kafka.connect()).subscribe("t2").awaitPartitions("t2/0");

        member.through(kafka.connect()).awaitPartitions("t1/0", "t2/0");
    }

    @Test
    void patternFindsATopicAlthoughTheFormerCoordinatorsVersionAndClockWereAhead() throws IOException {
        create("t1");
        ModernMember member = member("m").subscribeToPattern("t.*").awaitPartitions("t1/0");
        List<MembershipRecord> ahead =
                groups().records(0).stream().map(CoordinatorHostTest::ahead).toList();
        groups().write(new CoordinatorEpoch(0, 1), ahead).join();
        create("t2");

        kafka.restart();

        member.through(kafka.connect()).awaitPartitions("t1/0", "t2/0");
    }

    private static MembershipRecord ahead(MembershipRecord stored) {
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        ByteBuffer content = stored.content().duplicate();
        ByteBuffer key = ByteBuffer.wrap(new Unpacker(content).nextBytes());
        CoordinatorRecord record = serde.deserialize(key.duplicate(), content.slice());
        if (record.value().message() instanceof ConsumerGroupRegularExpressionValue pattern) {
            pattern.setVersion(FAR_AHEAD).setTimestamp(FAR_AHEAD);
        } else if (record.value().message() instanceof ConsumerGroupTargetAssignmentMetadataValue assignment) {
            assignment.setAssignmentTimestamp(FAR_AHEAD);
        }
        ByteBuffer value = ByteBuffer.wrap(serde.serializeValue(record));
        return new MembershipRecord(
                stored.key(), stored.position(), Packer.pack(out -> out.add(key).addRaw(value)));
    }

    @Test
    void assignmentFollowsTopicsThatAreRecreatedOrGrownWithAndWithoutARestart() throws IOException {
        create("recreated", "grown");
        ModernMember member = member("m").subscribe("recreated", "grown").awaitPartitions("recreated/0", "grown/0");

        recreateAndGrow(2);
        member.awaitPartitions("recreated/0", "grown/0", "grown/1");

        recreateAndGrow(3);
        kafka.restart();
        member.through(kafka.connect()).awaitPartitions("recreated/0", "grown/0", "grown/1", "grown/2");
    }

    private void recreateAndGrow(int partitions) {
        kafka.broker().topics().delete("recreated").join();
        create("recreated");
        kafka.broker().topics().alter("grown", partitions, TopicConfig.DEFAULTS).join();
    }

    @Test
    void classicJoinResolvesPatternsToTheTopicsThatItsUserSees() throws IOException {
        create("t-old", "other");
        ModernMember member = member("m").subscribeToPattern("t-.*").awaitPartitions("t-old/0");
        create("t-new", "t-hidden");
        TestUsers.addUser(kafka, "app");
        for (String resource : List.of("group:g", "topic:t-old", "topic:t-new", "topic:other")) {
            Permission consume = Permission.parse("consume " + resource);
            TestUsers.put(kafka, new AccessRule(true, Subject.user("app"), consume).toEntry());
        }
        kafka.set("mq.access.sign-in=required").restart();
        RawClient client = kafka.connect();
        TestUsers.plain(client, "app", TestUsers.PASSWORD);

        ClassicMember classic = new ClassicMember(client, "g", "other");
        await().until(() -> classic.tryJoin() == Errors.NONE);

        await().until(() -> groups().records(0).stream()
                .anyMatch(each ->
                        ISO_8859_1.decode(each.content().duplicate()).toString().contains("t-new")));
        member.through(client).awaitPartitions("t-old/0", "t-new/0");
    }

    @Test
    void joinIsRetriedDuringTheFirstRebalanceOfAClassicGroup() throws Exception {
        create("t");
        kafka.set("mq.kafka.initial-rebalance-delay=5m").restart();
        ClassicMember classic = new ClassicMember(kafka.connect(), "g", "t");
        assertThat(classic.tryJoin()).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        FutureTask<Errors> classicJoin = new FutureTask<>(classic::tryJoin);
        new Thread(classicJoin).start();
        RawClient client = kafka.connect();
        await().untilAsserted(() -> {
            DescribeGroupsResponseData described =
                    client.call(new DescribeGroupsRequestData().setGroups(List.of("g")), 5);
            assertThat(described.groups().get(0).members()).hasSize(1);
        });
        ModernMember member = member("m").subscribe("t");

        assertThat(member.tryJoin()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        classic.through(client).leave();
        assertThat(classicJoin.get()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        member.awaitPartitions("t/0");
    }

    @Test
    void classicJoinThatIsNeverAnsweredDoesNotKeepOthersOut() throws Exception {
        create("t", "other");
        ClassicMember leader = new ClassicMember(kafka.connect(), "g", "other").join();
        new Thread(new FutureTask<>(new ClassicMember(kafka.connect(), "g", "other").as("", "static")::tryJoin))
                .start();
        await().until(() -> leader.heartbeat() == Errors.REBALANCE_IN_PROGRESS);
        DescribeGroupsResponseData described =
                kafka.connect().call(new DescribeGroupsRequestData().setGroups(List.of("g")), 5);
        String id = described.groups().get(0).members().stream()
                .filter(each -> each.groupInstanceId() != null)
                .findAny()
                .orElseThrow()
                .memberId();
        FutureTask<Errors> replacement =
                new FutureTask<>(new ClassicMember(kafka.connect(), "g", "other").as(id, null)::tryJoin);
        new Thread(replacement).start();
        await().until(() -> groups().members().renew("g", id));

        assertThat(leader.tryJoin()).isEqualTo(Errors.NONE);
        assertThat(replacement.get()).isEqualTo(Errors.NONE);

        member("m").subscribe("t").awaitPartitions("t/0");
    }

    @Test
    void joinConvertsAClassicGroupThatWaitsForItsFirstAssignment() {
        create("t", "other");
        ClassicMember classic = new ClassicMember(kafka.connect(), "g", "other");
        await().until(() -> classic.tryJoin() == Errors.NONE);

        member("m").subscribe("t").awaitPartitions("t/0");
    }

    @Test
    void staticMemberMayRepeatItsJoinButNoOtherProcessGetsItsInstance() throws IOException {
        create("t1");
        ModernMember member = staticMember("m");
        assertThat(member.tryJoin()).isEqualTo(Errors.NONE);
        assertThat(member.tryJoin()).isEqualTo(Errors.NONE);
        member.awaitPartitions("t1/0");

        // A member whose epoch was fenced also joins again under its id.
        ModernMember rejoined = staticMember("m").awaitPartitions("t1/0");
        assertThat(staticMember("second").tryJoin()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        assertThat(rejoined.commit("t1", rejoined.epoch())).isEqualTo(Errors.NONE);
        assertThat(groups().members().topicsOf("g", "m")).containsExactly("t1");

        kafka.restart();
        create("t2");
        rejoined.through(kafka.connect()).awaitPartitions("t1/0", "t2/0");
        assertThat(staticMember("second").tryJoin()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    }

    private ModernMember staticMember(String id) {
        return member(id).asInstance("instance").subscribeToPattern("t.*");
    }

    /** A consumer that was suspended for longer than {@code max.poll.interval.ms} leaves before it joins again. */
    @Test
    void leavingAForgottenGroupIsNotFatal() {
        for (int epoch : List.of(
                ConsumerGroupHeartbeatRequest.LEAVE_GROUP_MEMBER_EPOCH,
                ConsumerGroupHeartbeatRequest.LEAVE_GROUP_STATIC_MEMBER_EPOCH)) {
            ConsumerGroupHeartbeatRequestData leave = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId("g")
                    .setMemberId("m")
                    .setInstanceId("instance")
                    .setMemberEpoch(epoch);

            ConsumerGroupHeartbeatResponseData response = kafka.connect().call(leave, 1);

            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }
    }

    @Test
    void earlierEpochCommitsOnlyKeptPartitionsEvenIfMetadataIsShort() {
        create("kept", "moved");
        ModernMember former = member("former").subscribe("kept", "moved").awaitPartitions("kept/0", "moved/0");
        int earlier = former.epoch();
        await().until(() -> former.subscribe("kept").awaitPartitions("kept/0").epoch() > earlier);
        ModernMember owner = member("owner").subscribe("moved").awaitPartitions("moved/0");
        MemoryAccount metadata = kafka.broker().memory().account(Share.METADATA);
        metadata.charge(metadata.limit() / 5 * 3);

        assertThat(former.commit("moved", earlier)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(former.commit("kept", former.epoch() + 1)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(groups().offsets("g")).isEmpty();

        assertThat(former.commit("kept", earlier)).isEqualTo(Errors.NONE);
        assertThat(owner.commit("moved", owner.epoch())).isEqualTo(Errors.NONE);
        assertThat(groups().offsets("g")).hasSize(2);
    }
}
