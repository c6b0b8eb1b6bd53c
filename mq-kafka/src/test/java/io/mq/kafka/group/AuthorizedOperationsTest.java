package io.mq.kafka.group;

import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestCertificates;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestUsers;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Rules use mq's names of groups, and Kafka clients learn what the rules allow. */
class AuthorizedOperationsTest {

    private static final int OMITTED = Integer.MIN_VALUE;

    @RegisterExtension
    static final TestKafka kafka = TestCertificates.securedNode();

    private RawClient client;

    @BeforeAll
    static void addRules() {
        kafka.broker().topics().create("t", 1, TopicConfig.DEFAULTS).join();
        TestUsers.addUser(kafka, "ann");
        rule(true, "consume topic:t*");
        rule(true, "consume group:back_3A*");
        rule(true, "delete group:back_3Aown");
        rule(false, "all group:back_3Asecret*");
    }

    private static void rule(boolean allows, String permission) {
        TestUsers.put(kafka, new AccessRule(allows, Subject.user("ann"), Permission.parse(permission)).toEntry());
    }

    @BeforeEach
    void signIn() {
        client = kafka.connect(TestCertificates.sockets(""));
        TestUsers.plain(client, "ann", TestUsers.PASSWORD);
    }

    private Errors commit(String id) {
        return new ClassicMember(client, id, "t").commit(0);
    }

    private int describe(String id, boolean asks) {
        DescribeGroupsResponseData response = client.call(
                new DescribeGroupsRequestData().setGroups(List.of(id)).setIncludeAuthorizedOperations(asks), 3);
        return response.groups().get(0).authorizedOperations();
    }

    private static Stream<AclOperation> decode(int bits) {
        return Utils.from32BitField(bits).stream().map(AclOperation::fromCode);
    }

    @Test
    void prefixRulesCoverEscapedAndShortenedNames() {
        for (String end : List.of("", "я".repeat(255))) {
            assertThat(commit("back:billing" + end)).isEqualTo(Errors.NONE);
            assertThat(commit("back:secret" + end)).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
            assertThat(commit("front:billing" + end)).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
            ListGroupsResponseData listing = client.call(new ListGroupsRequestData(), 4);
            assertThat(listing.groups()).anyMatch(group -> group.groupId().equals("back:billing" + end));
        }
    }

    @Test
    void denialCoversAShortenedNameThatLacksTheEndOfItsPrefix() {
        String start = "x".repeat(220);
        rule(false, "consume group:back_3A" + start + "*");
        assertThat(commit("back:" + start + "y".repeat(30))).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        assertThat(commit("back:" + "y".repeat(30) + start)).isEqualTo(Errors.NONE);
        assertThat(commit("back:" + start.substring(1) + "y")).isEqualTo(Errors.NONE);
    }

    @Test
    void describeGroupsHasThemOnRequest() {
        assertThat(commit("back:own")).isEqualTo(Errors.NONE);
        assertThat(decode(describe("back:own", true))).containsOnly(READ, DESCRIBE, DELETE);
        assertThat(decode(describe("back:missing", true))).containsOnly(READ, DESCRIBE);
        assertThat(describe("back:own", false)).isEqualTo(OMITTED);
        assertThat(describe("back:secret", true)).isEqualTo(OMITTED);
    }

    @Test
    void consumerGroupDescribeHasThemOnRequest() {
        client.call(
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("back:new")
                        .setMemberId("m")
                        .setRebalanceTimeoutMs(60_000)
                        .setSubscribedTopicNames(List.of("t"))
                        .setTopicPartitions(List.of()),
                1);
        ConsumerGroupDescribeResponseData response = client.call(
                new ConsumerGroupDescribeRequestData()
                        .setGroupIds(List.of("back:new"))
                        .setIncludeAuthorizedOperations(true),
                1);
        assertThat(response.groups().get(0).groupId()).isEqualTo("back:new");
        assertThat(decode(response.groups().get(0).authorizedOperations())).containsOnly(READ, DESCRIBE);
    }

    @Test
    void metadataHasThemForAMissingTopicThatTheCallerMaySee() {
        MetadataResponseData response = client.call(
                new MetadataRequestData()
                        .setTopics(List.of(
                                new MetadataRequestTopic().setName("t2"), new MetadataRequestTopic().setName("hidden")))
                        .setAllowAutoTopicCreation(false)
                        .setIncludeTopicAuthorizedOperations(true),
                12);
        assertThat(decode(response.topics().find("t2").topicAuthorizedOperations()))
                .contains(READ)
                .doesNotContain(DELETE);
        assertThat(response.topics().find("hidden").topicAuthorizedOperations()).isEqualTo(OMITTED);
    }
}
