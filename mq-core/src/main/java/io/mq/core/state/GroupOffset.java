package io.mq.core.state;

import io.mq.core.message.PartitionId;
import java.time.Instant;

/**
 * How far a consumer group has come in one partition.
 *
 * @param offset the next offset that the group will read
 * @param metadata the committer's own note
 * @param committedAt {@link #NEVER} where the group was only told to begin there
 */
public record GroupOffset(String group, PartitionId partition, long offset, String metadata, Instant committedAt) {

    public static final Instant NEVER = Instant.EPOCH;

    /** Names what a group has committed in a partition. */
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
