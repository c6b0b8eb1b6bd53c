package io.mq.core.broker;

import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import java.time.Instant;
import java.util.Optional;

/**
 * A message, or a batch of them, that was taken.
 *
 * @param topic where it went; the dead-letter topic where that was asked
 * @param offset of the first message; those of others follow without a gap
 * @param appendTime when it was taken, this time
 * @param durability what it survives
 * @param isDuplicate whether its producer had sent it before, and it was stored then
 * @param scheduleId of the first message, where they are not due yet
 */
public record Published(
        String topic,
        PartitionId partition,
        long offset,
        Instant appendTime,
        Durability durability,
        boolean isDuplicate,
        Optional<String> scheduleId) {
    /** Of a message that is not due yet. */
    public static final long NO_OFFSET = -1;

    /** Empty for a message that is not due yet. */
    public String messageId() {
        return scheduleId.isPresent() ? "" : MessageId.of(partition, offset);
    }
}
