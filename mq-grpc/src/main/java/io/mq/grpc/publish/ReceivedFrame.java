package io.mq.grpc.publish;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Due;
import io.mq.proto.Durability;
import java.util.OptionalInt;

/**
 * One batch of a PublishStream or PublishBatch call, as parsed from the request.
 *
 * @param topic empty in a PublishStream call, whose {@code init} request names the topic
 * @param frameId 0 in a PublishBatch call
 * @param batch null if the request has no batch
 * @param deduplicationId empty if there is none, as in every PublishStream call
 */
public record ReceivedFrame(
        String topic,
        long frameId,
        OptionalInt partition,
        RecordBatch batch,
        Durability durability,
        Due due,
        String deduplicationId) {}
