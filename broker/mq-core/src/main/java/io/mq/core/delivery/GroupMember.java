package io.mq.core.delivery;

import io.mq.core.message.PartitionId;
import java.time.Instant;

/**
 * A consumer in a log group.
 *
 * @param id the name that the consumer chose, unique among the active members of its group and topic
 * @param client the client's address, for display
 */
record GroupMember(String id, String client, Instant joinedAt, StartPosition start, Subscription subscription) {

    void revoke(PartitionId partition, Runnable onReleased) {
        subscription.revoke(partition, onReleased);
    }

    /** Compares by identity, so that a member differs from a later member with the same id. */
    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
