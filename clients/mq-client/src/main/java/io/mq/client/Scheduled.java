package io.mq.client;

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
 */
public record Scheduled(int partition, Optional<String> scheduleId, OptionalLong offset, boolean duplicate) {
    /** Creates the result for a message that is no duplicate. */
    public Scheduled(int partition, Optional<String> scheduleId, OptionalLong offset) {
        this(partition, scheduleId, offset, false);
    }
}
