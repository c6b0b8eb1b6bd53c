package io.mq.grpc.wire;

import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.group.TopicSeekResult;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.plan.Planned;
import io.mq.proto.SeekResponse;
import io.mq.proto.SoughtPartition;
import io.mq.proto.StartPosition.PositionCase;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Converts the request and response of Seek. */
public final class SeekMessages {

    private SeekMessages() {}

    /**
     * @throws BrokerException {@link Reason#INVALID_FIELD} if the target position is not set. There is no default,
     *     because a wrong position could skip messages.
     */
    public static SeekRequest request(io.mq.proto.SeekRequest request) {
        if (request.getTo().getPositionCase() == PositionCase.POSITION_NOT_SET) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "to is not set; specify earliest, latest, offset or time",
                    Map.of("field", "to"));
        }
        return new SeekRequest(
                request.getConsumerGroup(),
                request.getTopic(),
                request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty(),
                StartPositions.of("to", request.getTo()),
                request.getDryRun(),
                request.getSkipUnsettled());
    }

    public static SeekResponse toProto(Planned<List<TopicSeekResult>> sought) {
        SeekResponse.Builder response = SeekResponse.newBuilder();
        sought.result().get(0).partitions().forEach(partition -> response.addPartitions(toProto(partition)));
        return response.build();
    }

    private static SoughtPartition toProto(Sought sought) {
        SoughtPartition.Builder partition =
                SoughtPartition.newBuilder().setPartition(sought.partition()).setOffset(sought.offset());
        sought.before().ifPresent(partition::setOffsetBefore);
        return partition.build();
    }
}
