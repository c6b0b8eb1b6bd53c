package io.mq.client;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of scheduling a message. The message is stored, and is appended to its topic when it is due.
 *
 * @param partition the partition to which the message is appended
 * @param scheduleId the id to pass to {@link Producer#cancel}; empty if the message was due and was appended
 *     immediately
 * @param offset the message's offset, present only if the message was appended immediately
 * @param duplicate true if the message repeats a deduplication id; the other values are then those of the first message
 * @param id the schedule id or else the message id, for {@link QueueAdmin#status} and {@link QueueAdmin#cancel}.
 *     {@link #equals} ignores it.
 */
public record Scheduled(int partition, Optional<String> scheduleId, OptionalLong offset, boolean duplicate, String id) {

    /** Creates a result without a message id. */
    public Scheduled(int partition, Optional<String> scheduleId, OptionalLong offset, boolean duplicate) {
        this(partition, scheduleId, offset, duplicate, scheduleId.orElse(""));
    }
    /** Creates the result for a message that is no duplicate. */
    public Scheduled(int partition, Optional<String> scheduleId, OptionalLong offset) {
        this(partition, scheduleId, offset, false);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Scheduled that
                && partition == that.partition
                && scheduleId.equals(that.scheduleId)
                && offset.equals(that.offset)
                && duplicate == that.duplicate;
    }

    @Override
    public int hashCode() {
        return Objects.hash(partition, scheduleId, offset);
    }
}
