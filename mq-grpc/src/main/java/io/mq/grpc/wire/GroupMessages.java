package io.mq.grpc.wire;

import io.mq.core.broker.group.GroupDescription;
import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.delivery.MemberDescription;
import io.mq.core.message.GroupPause;
import io.mq.core.message.GroupRecord;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.RetryPolicy;
import io.mq.core.overview.Stall;
import io.mq.proto.AckMode;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.FetchOffsetsResponse;
import io.mq.proto.GroupMember;
import io.mq.proto.GroupStall;
import java.util.List;
import java.util.Optional;

/** Converts consumer group descriptions and settings to and from protobuf messages. */
public final class GroupMessages {

    private GroupMessages() {}

    public static DescribeConsumerGroupResponse toProto(GroupDescription group) {
        DescribeConsumerGroupResponse.Builder response = DescribeConsumerGroupResponse.newBuilder()
                .setConsumerGroup(group.group())
                .setLag(group.lag())
                .addAllProblems(group.problems())
                .setMemberCount(group.memberCount())
                .setAckMode(AckMode.valueOf(group.kind().name()))
                .setSettings(toProto(group.settings()));
        group.queues().forEach(queue -> response.addQueues(BacklogMessages.toProto(queue)));
        group.stalls().forEach(stall -> response.addStalls(toProto(group.group(), stall)));
        group.createdAt().map(Times::toProto).ifPresent(response::setCreatedAt);
        group.pause().map(GroupMessages::toProto).ifPresent(response::setPause);
        group.members().forEach(member -> response.addMembers(toProto(member)));
        group.partitions().forEach(partition -> response.addPartitions(toProto(partition)));
        return response.build();
    }

    public static io.mq.proto.GroupPause toProto(GroupPause pause) {
        io.mq.proto.GroupPause.Builder response =
                io.mq.proto.GroupPause.newBuilder().setSince(Times.toProto(pause.since()));
        pause.until().map(Times::toProto).ifPresent(response::setUntil);
        return response.build();
    }

    public static FetchOffsetsResponse toOffsets(List<GroupPartition> partitions) {
        FetchOffsetsResponse.Builder response = FetchOffsetsResponse.newBuilder();
        partitions.forEach(partition -> response.addPartitions(toProto(partition)));
        return response.build();
    }

    private static GroupStall toProto(String group, Stall stall) {
        return GroupStall.newBuilder()
                .setTopic(stall.topic())
                .setCause(stall.cause().label())
                .setDescription(stall.description())
                .setAdvice(stall.advice(group))
                .setSince(Times.toProto(stall.since()))
                .setMessages(stall.messages())
                .setPartition(stall.partition())
                .setOffset(stall.offset())
                .setConsumerId(stall.consumerId())
                .build();
    }

    private static GroupMember toProto(MemberDescription member) {
        return GroupMember.newBuilder()
                .setConsumerId(member.consumerId())
                .setClient(member.client())
                .setUser(member.origin().user())
                .setClientVersion(member.origin().clientVersion())
                .setConnection(member.origin().connection())
                .setTopic(member.topic())
                .setJoinedAt(Times.toProto(member.joinedAt()))
                .addAllPartitions(member.positions().keySet())
                .build();
    }

    private static io.mq.proto.GroupPartition toProto(GroupPartition partition) {
        io.mq.proto.GroupPartition.Builder response = io.mq.proto.GroupPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setMetadata(partition.metadata())
                .setEndOffset(partition.end())
                .setLag(partition.lag());
        partition.committed().ifPresent(response::setCommittedOffset);
        partition.committedAt().map(Times::toProto).ifPresent(response::setCommittedAt);
        partition.owner().ifPresent(response::setConsumerId);
        partition.position().ifPresent(response::setPosition);
        return response.build();
    }

    public static GroupSettings.Change change(io.mq.proto.GroupSettings requested) {
        return new GroupSettings.Change(
                given(requested.getAckModeValue() != 0, requested.getAckMode())
                        .map(mode -> QueueMessages.constant("ack_mode", mode, GroupRecord.Kind.values())),
                given(requested.hasFilter(), requested.getFilter()),
                Times.optional("lease", requested.hasLease(), requested.getLease()),
                given(requested.hasPrefetch(), requested.getPrefetch()),
                given(requested.hasMaxAttempts(), requested.getMaxAttempts()),
                Times.optional("backoff", requested.hasBackoff(), requested.getBackoff()),
                Times.optional("backoff_max", requested.hasBackoffMax(), requested.getBackoffMax()),
                given(requested.getAfterLastAttemptValue() != 0, requested.getAfterLastAttempt())
                        .map(then -> QueueMessages.constant(
                                "after_last_attempt", then, RetryPolicy.AfterLastAttempt.values())),
                given(requested.hasBrakePercent(), requested.getBrakePercent()),
                given(requested.hasRateLimit(), requested.getRateLimit()),
                given(requested.hasConcurrencyLimit(), requested.getConcurrencyLimit()));
    }

    private static <T> Optional<T> given(boolean isSet, T value) {
        return isSet ? Optional.of(value) : Optional.empty();
    }

    public static io.mq.proto.GroupSettings toProto(GroupSettings settings) {
        RetryPolicy retries = settings.retries();
        io.mq.proto.GroupSettings.Builder proto = io.mq.proto.GroupSettings.newBuilder()
                .setAckMode(AckMode.valueOf(settings.kind().name()))
                .setFilter(settings.filter())
                .setLease(Times.toProto(settings.lease()))
                .setPrefetch(settings.prefetch())
                .setMaxAttempts(retries.shownMaxAttempts())
                .setBackoff(Times.toProto(retries.backoff()))
                .setBackoffMax(Times.toProto(retries.backoffMax()))
                .setAfterLastAttempt(io.mq.proto.GroupSettings.AfterLastAttempt.valueOf(
                        retries.afterLastAttempt().name()))
                .setBrakePercent(retries.brakePercent());
        // A program for 0.4.0 may compare the response with the settings that it has sent.
        if (settings.limits().throttles()) {
            proto.setRateLimit(settings.limits().rate())
                    .setConcurrencyLimit(settings.limits().concurrency());
        }
        return proto.build();
    }
}
