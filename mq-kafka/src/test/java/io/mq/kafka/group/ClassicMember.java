package io.mq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.kafka.RawClient;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** A consumer in the classic protocol that sends each request only when told to. It reads partition 0 of a topic. */
final class ClassicMember {

    private final String group;
    private final String topic;
    private RawClient client;
    private String id = "";
    private String instance;
    private int generation = -1;

    ClassicMember(RawClient client, String group, String topic) {
        this.client = client;
        this.group = group;
        this.topic = topic;
    }

    ClassicMember through(RawClient other) {
        client = other;
        return this;
    }

    /** @param instanceId null for a dynamic member */
    ClassicMember as(String memberId, String instanceId) {
        id = memberId;
        instance = instanceId;
        return this;
    }

    Errors tryJoin() {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(600_000);
        request.protocols()
                .add(new JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(Utils.toArray(
                                ConsumerProtocol.serializeSubscription(new Subscription(List.of(topic))))));
        JoinGroupResponseData response = client.call(request, 5);
        id = response.memberId().isEmpty() ? id : response.memberId();
        generation = response.generationId();
        return Errors.forCode(response.errorCode());
    }

    /** Joins as the group's only member. */
    ClassicMember join() {
        if (id.isEmpty()) {
            assertThat(tryJoin()).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        }
        assertThat(tryJoin()).isEqualTo(Errors.NONE);
        byte[] assignment = Utils.toArray(
                ConsumerProtocol.serializeAssignment(new Assignment(List.of(new TopicPartition(topic, 0)))));
        assertThat(sync(assignment).assignment()).isEqualTo(assignment);
        return this;
    }

    SyncGroupResponseData sync(byte[] assignment) {
        return client.call(
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(id)
                        .setGenerationId(generation)
                        .setAssignments(List.of(
                                new SyncGroupRequestAssignment().setMemberId(id).setAssignment(assignment))),
                3);
    }

    Errors heartbeat() {
        HeartbeatResponseData response = client.call(
                new HeartbeatRequestData().setGroupId(group).setMemberId(id).setGenerationId(generation), 3);
        return Errors.forCode(response.errorCode());
    }

    Errors commit(long offset) {
        return commit(offset, generation, "");
    }

    Errors commit(long offset, int inGeneration, String metadata) {
        return commit(offset, inGeneration, metadata, 7);
    }

    Errors commit(long offset, int inGeneration, String metadata, int version) {
        OffsetCommitResponseData response = client.call(
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setMemberId(id)
                        .setGenerationIdOrMemberEpoch(inGeneration)
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setName(topic)
                                .setPartitions(List.of(new OffsetCommitRequestPartition()
                                        .setCommittedOffset(offset)
                                        .setCommittedMetadata(metadata))))),
                version);
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    int generation() {
        return generation;
    }

    Errors leave() {
        LeaveGroupResponseData response =
                client.call(new LeaveGroupRequestData().setGroupId(group).setMemberId(id), 1);
        return Errors.forCode(response.errorCode());
    }
}
