package io.mq.core.storage;

import java.io.IOException;

/** A segment with the information that retention needs to decide whether to delete it: its size, age and end offset. */
public interface LogPiece {

    /** Returns the offset at which the log would start if this segment and all earlier segments were deleted. */
    long nextOffset();

    /** Returns the number of bytes that deleting this segment would free. */
    long bytes();

    /** Returns whether all records in this segment were appended before the given time. May read from disk. */
    boolean isOlderThan(long timeMillis) throws IOException;

    /** A tiered segment, which retention judges without reading it. */
    record Tiered(long nextOffset, long bytes, long maxTimeMillis) implements LogPiece {

        @Override
        public boolean isOlderThan(long timeMillis) {
            return maxTimeMillis < timeMillis;
        }
    }
}
