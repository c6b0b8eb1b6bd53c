package io.mq.client;

import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.ProtoEnums;
import io.mq.client.internal.support.Times;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Explains why a message was or was not delivered to a group.
 *
 * @param state the message's state in the group
 * @param text a human-readable explanation, with a remedy if there is one
 * @param attempts the number of failed delivery attempts
 * @param consumerId the consumer that currently holds the message
 * @param until the time at which the message's lease or delay ends
 * @param since the time at which the message was dead-lettered or parked
 * @param behindOffset the offset of the earlier message with the same key that blocks this message
 * @param cause why the message failed permanently: {@code rejected}, {@code attempts_exhausted} or
 *     {@code lease_expired}, or {@code time_limit} if the group has one
 * @param reason the failure reason that the consumer gave
 * @param deadLetter the location of the message's dead letter in {@code <topic>.dlq}
 */
public record Explanation(
        DeliveryState state,
        String text,
        int attempts,
        Optional<String> consumerId,
        Optional<Instant> until,
        Optional<Instant> since,
        OptionalLong behindOffset,
        Optional<String> cause,
        Optional<String> reason,
        Optional<MessagePlace> deadLetter) {

    static Explanation of(io.mq.proto.Explanation proto) {
        return new Explanation(
                ProtoEnums.deliveryState(proto.getState()),
                proto.getText(),
                proto.getAttempts(),
                Fields.unlessEmpty(proto.getConsumerId()),
                Fields.optional(proto.hasUntil(), Times.of(proto.getUntil())),
                Fields.optional(proto.hasSince(), Times.of(proto.getSince())),
                proto.hasBehindOffset() ? OptionalLong.of(proto.getBehindOffset()) : OptionalLong.empty(),
                Fields.unlessEmpty(proto.getCause()),
                Fields.unlessEmpty(proto.getReason()),
                Fields.optional(proto.hasDeadLetter(), MessagePlace.of(proto.getDeadLetter())));
    }
}
