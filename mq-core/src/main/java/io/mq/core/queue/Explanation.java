package io.mq.core.queue;

import io.mq.core.backlog.Cause;
import io.mq.core.message.DeliveryState;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Why a message was or was not delivered to a group.
 *
 * @param text all of it in words, with what helps
 * @param attempts those that have failed
 * @param consumerId who holds it
 * @param until the end of its lease or delay
 * @param since when it died or was parked
 * @param behindOffset the message of its key that it waits for
 * @param reason what its consumer has said; empty for nothing
 * @param deadLetter where it is in the dead-letter topic
 */
public record Explanation(
        DeliveryState state,
        String text,
        int attempts,
        Optional<String> consumerId,
        Optional<Instant> until,
        Optional<Instant> since,
        OptionalLong behindOffset,
        Optional<Cause> cause,
        String reason,
        Optional<MessagePlace> deadLetter) {

    static Explanation of(DeliveryState state, String text) {
        return of(state, text, Optional.empty());
    }

    static Explanation of(DeliveryState state, String text, Optional<String> consumerId) {
        return new Explanation(
                state,
                text,
                0,
                consumerId,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                "",
                Optional.empty());
    }
}
