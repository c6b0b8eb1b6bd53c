package io.mq.client;

import java.util.Optional;

/**
 * The result of a successful send.
 *
 * @param partition the partition in which the message is stored
 * @param offset the message's offset in that partition
 * @param durability the durability that the message had reached when it was acknowledged; empty for a duplicate
 * @param duplicate true if an earlier attempt had already stored the message but the server's response was lost, or
 *     if the message repeats a deduplication id. The message is still stored only once.
 * @param topicId the topic's id. {@link #equals} ignores it.
 */
public record Published(int partition, long offset, Optional<Durability> durability, boolean duplicate, int topicId) {

    /** Creates a result without an id. */
    public Published(int partition, long offset, Optional<Durability> durability, boolean duplicate) {
        this(partition, offset, durability, duplicate, 0);
    }

    /** Returns the id for {@link QueueAdmin#status} and {@link QueueAdmin#cancel}. Empty if the topic id is 0. */
    public String id() {
        return topicId == 0 ? "" : topicId + "-" + partition + "-" + offset;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Published that
                && partition == that.partition
                && offset == that.offset
                && durability.equals(that.durability)
                && duplicate == that.duplicate;
    }

    @Override
    public int hashCode() {
        return 31 * partition + Long.hashCode(offset);
    }
}
