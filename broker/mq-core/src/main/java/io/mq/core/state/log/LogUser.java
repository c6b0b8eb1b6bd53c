package io.mq.core.state.log;

import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;

/** A part of the state that refers to records in a log. Retention must not delete the records that it still needs. */
public interface LogUser {
    /** Returns the lowest offset of a log that must be kept, or {@link Long#MAX_VALUE} if no record is needed. */
    long firstNeeded(PartitionId log);

    /** Called for each batch before it becomes visible. The batch may be encrypted. */
    default void appended(PartitionId log, long baseOffset, RecordBatch batch) {}

    /**
     * Called when retention wants to delete a log's records before {@code start}. Records from {@link #firstNeeded} on
     * are kept regardless.
     */
    default void truncated(PartitionId log, long start) {}
}
