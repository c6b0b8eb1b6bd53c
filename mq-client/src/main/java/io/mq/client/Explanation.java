package io.mq.client;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Why a message was or was not delivered to a group.
 *
 * @param text all of it in words, with what helps
 * @param attempts that have failed
 * @param consumerId of who holds it
 * @param until the end of its lease or delay
 * @param since when it died or was parked
 * @param behindOffset the message of its key that it waits for
 * @param cause why it has failed for good: {@code rejected}, {@code attempts_exhausted} or {@code lease_expired}
 * @param reason what its consumer has said
 * @param deadLetter where it is in {@code <topic>.dlq}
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
                DeliveryState.of(proto.getState()),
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
