package io.mq.core.state;

import io.mq.core.message.PartitionId;

/** A part of the state that refers to stored records, and can therefore hold back retention. */
interface LogUser {
    /** Returns the lowest offset of a log that must be kept, or {@link Long#MAX_VALUE} if no record is needed. */
    long firstNeeded(PartitionId log);

    /**
     * Called when retention wants to delete a log's records before {@code start}. The deletion stops at
     * {@link #firstNeeded}.
     */
    default void truncated(PartitionId log, long start) {}
}
