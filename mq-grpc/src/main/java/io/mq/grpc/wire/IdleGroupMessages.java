package io.mq.grpc.wire;

import io.mq.core.broker.group.AbsentGroup;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.message.Bounds;
import io.mq.proto.PruneConsumerGroupsRequest;
import io.mq.proto.PruneConsumerGroupsResponse;
import java.time.Duration;
import java.util.List;

/** Converts the messages about idle groups. */
public final class IdleGroupMessages {

    private IdleGroupMessages() {}

    /** The field has no default, so that an empty request cannot delete every group. */
    public static Duration idle(PruneConsumerGroupsRequest request) {
        return Times.optional("idle", request.hasIdle(), request.getIdle())
                .orElseThrow(() -> Bounds.invalid("idle", "is required; set it to a duration such as 7 days"));
    }

    public static PruneConsumerGroupsResponse toProto(List<IdleGroup> groups) {
        PruneConsumerGroupsResponse.Builder response = PruneConsumerGroupsResponse.newBuilder();
        groups.forEach(each -> response.addGroups(io.mq.proto.IdleGroup.newBuilder()
                .setConsumerGroup(each.group())
                .setIdle(Times.toProto(each.idle()))
                .setKeptBecause(each.keptBecause())));
        return response.build();
    }

    public static io.mq.proto.AbsentGroup toProto(AbsentGroup absent) {
        return io.mq.proto.AbsentGroup.newBuilder()
                .setConsumerGroup(absent.group())
                .setIdle(Times.toProto(absent.absence()))
                .setMessages(absent.messages())
                .build();
    }
}
