package io.mq.core.state.deduplication;

import io.mq.core.message.Place;
import io.mq.core.message.topic.DeduplicationId;

/**
 * A deduplication id with the place of its first message, which is in a side log if the message was scheduled.
 *
 * @param expiresAt the end of the window, in milliseconds since the Unix epoch
 */
public record RememberedId(DeduplicationId id, Place place, long appendedAt, long expiresAt) {
    public static RememberedId of(DeduplicationId.Windowed id, Place place, long appendedAt) {
        return new RememberedId(id.id(), place, appendedAt, appendedAt + id.windowMillis());
    }
}
