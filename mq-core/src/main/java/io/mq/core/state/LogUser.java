package io.mq.core.state;

import io.mq.core.message.PartitionId;

/** A part of the state that refers to stored records. */
interface LogUser {
    /** The lowest offset of a log that has to stay; {@link Long#MAX_VALUE} for none. */
    long firstNeeded(PartitionId log);

    /** A log gives up its records below an offset, as soon as none of them is needed. */
    default void truncated(PartitionId log, long start) {}
}
