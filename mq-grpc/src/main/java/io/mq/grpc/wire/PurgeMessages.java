package io.mq.grpc.wire;

import io.mq.core.backlog.Loss;
import io.mq.core.delivery.StartPosition;
import io.mq.core.plan.Planned;
import io.mq.core.queue.maintenance.Purged;
import io.mq.proto.PurgeConsumerGroupRequest;
import io.mq.proto.PurgeResponse;
import io.mq.proto.PurgeTopicRequest;
import java.util.Optional;
import java.util.OptionalInt;

/** Converts the requests and the response of PurgeTopic and PurgeConsumerGroup. */
public final class PurgeMessages {

    private PurgeMessages() {}

    public static OptionalInt partition(PurgeTopicRequest request) {
        return request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty();
    }

    public static StartPosition before(PurgeTopicRequest request) {
        return switch (request.getBeforeCase()) {
            case BEFORE_NOT_SET -> StartPosition.LATEST;
            case BEFORE_OFFSET -> new StartPosition.AtOffset(request.getBeforeOffset());
            case BEFORE_TIME -> new StartPosition.AtTime(Times.instant("before_time", request.getBeforeTime()));
        };
    }

    public static Optional<String> topic(PurgeConsumerGroupRequest request) {
        return Optional.of(request.getTopic()).filter(name -> !name.isEmpty());
    }

    public static PurgeResponse toProto(Planned<Purged> planned) {
        Purged purged = planned.result();
        PurgeResponse.Builder response = PurgeResponse.newBuilder()
                .setMessages(purged.messages())
                .setBytes(purged.bytes())
                .setHiddenGroups(purged.hiddenGroups())
                .setScheduled(purged.scheduled())
                .addAllEffects(PlanMessages.effects(planned.plan().orElseThrow()))
                .setPlan(planned.plan().orElseThrow().token());
        for (Purged.Partition partition : purged.partitions()) {
            response.addPartitionsBuilder()
                    .setTopic(partition.topic().name())
                    .setPartition(partition.id().partition())
                    .setBeforeOffset(partition.before())
                    .setMessages(partition.messages())
                    .setRemaining(partition.remaining());
        }
        for (Purged.Group group : purged.groups()) {
            Loss loss = group.loss();
            response.addGroupsBuilder()
                    .setConsumerGroup(group.name())
                    .setUnread(loss.unread())
                    .setLeased(loss.leased())
                    .setDelayed(loss.delayed())
                    .setParked(loss.parked())
                    .setDead(loss.dead());
        }
        return response.build();
    }
}
