package io.mq.grpc.wire;

import io.mq.core.delivery.SubscribeRequest;
import io.mq.proto.ConsumeInit;
import java.util.OptionalInt;

/** Converts Subscribe requests. */
public final class SubscribeMessages {

    private SubscribeMessages() {}

    public static SubscribeRequest request(io.mq.proto.SubscribeRequest request, String client) {
        return new SubscribeRequest(
                request.getTopic(),
                request.getConsumerGroup(),
                request.getConsumerId(),
                client,
                request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty(),
                StartPositions.of("start", request.getStart()));
    }

    /** Converts a Subscribe request to the {@code ConsumeInit} that the group coordinator expects. */
    public static ConsumeInit asInit(io.mq.proto.SubscribeRequest request) {
        return ConsumeInit.newBuilder()
                .addTopics(request.getTopic())
                .setConsumerGroup(request.getConsumerGroup())
                .setConsumerId(request.getConsumerId())
                .setStart(request.getStart())
                .build();
    }
}
