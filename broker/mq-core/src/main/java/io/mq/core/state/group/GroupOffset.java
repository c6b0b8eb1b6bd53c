package io.mq.core.state.group;

import io.mq.core.message.PartitionId;
import java.time.Instant;

/**
 * A consumer group's committed offset in one partition.
 *
 * @param offset the next offset that the group will read
 * @param metadata client-defined text that was committed with the offset
 * @param committedAt the time of the commit, or {@link #NEVER} if the offset is only the group's starting position
 */
public record GroupOffset(String group, PartitionId partition, long offset, String metadata, Instant committedAt) {

    public static final Instant NEVER = Instant.EPOCH;

    /** Identifies a committed offset by group and partition. */
    public record Key(String group, PartitionId partition) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key that && partition.equals(that.partition) && group.equals(that.group);
        }

        @Override
        public int hashCode() {
            return partition.hashWith(group);
        }
    }

    public boolean isCommitted() {
        return !committedAt.equals(NEVER);
    }

    public Key key() {
        return new Key(group, partition);
    }
}
