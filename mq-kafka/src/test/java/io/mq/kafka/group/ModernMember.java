package io.mq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.kafka.RawClient;
import io.mq.kafka.TestKafka;
import io.mq.kafka.metadata.TopicIds;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A member in the consumer protocol that sends each request only when told to, and accepts every assignment. */
final class ModernMember {

    private final TestKafka kafka;
    private final ConsumerGroupHeartbeatRequestData state;
    private RawClient client;

    ModernMember(TestKafka kafka, String group, String id) {
        this.kafka = kafka;
        this.client = kafka.connect();
        this.state = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setRebalanceTimeoutMs(600_000)
                .setTopicPartitions(List.of());
    }

    ModernMember through(RawClient other) {
        client = other;
        return this;
    }

    ModernMember asInstance(String id) {
        state.setInstanceId(id);
        return this;
    }

    ModernMember subscribe(String... topics) {
        state.setSubscribedTopicNames(List.of(topics));
        return this;
    }

    ModernMember subscribeToPattern(String pattern) {
        state.setSubscribedTopicRegex(pattern);
        return this;
    }

    /** Sends heartbeats until the member has confirmed exactly these partitions, each given as {@code topic/number}. */
    ModernMember awaitPartitions(String... expected) {
        await().untilAsserted(() -> assertThat(nextAssignment()).containsExactlyInAnyOrder(expected));
        heartbeat();
        return this;
    }

    List<String> nextAssignment() {
        heartbeat();
        return state.topicPartitions().stream().flatMap(this::names).toList();
    }

    private Stream<String> names(TopicPartitions owned) {
        String name = TopicIds.find(kafka.broker().topics(), owned.topicId())
                .map(topic -> topic.name())
                .orElse("deleted");
        return owned.partitions().stream().map(number -> name + "/" + number);
    }

    private void heartbeat() {
        ConsumerGroupHeartbeatResponseData response = client.call(state, 1);
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
        state.setMemberEpoch(response.memberEpoch())
                .setTopicPartitions(response.assignment().topicPartitions().stream()
                        .map(each ->
                                new TopicPartitions().setTopicId(each.topicId()).setPartitions(each.partitions()))
                        .toList());
    }

    Errors tryJoin() {
        ConsumerGroupHeartbeatResponseData response = client.call(state, 1);
        return Errors.forCode(response.errorCode());
    }

    int epoch() {
        return state.memberEpoch();
    }

    /** Commits the start of the topic's partition 0. */
    Errors commit(String topic, int inEpoch) {
        OffsetCommitResponseData response = client.call(
                new OffsetCommitRequestData()
                        .setGroupId(state.groupId())
                        .setMemberId(state.memberId())
                        .setGenerationIdOrMemberEpoch(inEpoch)
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setName(topic)
                                .setPartitions(List.of(new OffsetCommitRequestPartition())))),
                9);
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }
}
