package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import java.io.IOException;

/** A segment with the information that retention needs to decide whether to delete it: its size, age and end offset. */
public final class LogPiece {

    private final LogSegment segment;
    private final long nextOffset;
    private final long bytes;

    /** The next segment, or null if this is the last non-empty segment. */
    private final LogSegment nextSegment;

    private final long maxTimeMillis;

    LogPiece(LogSegment segment, long nextOffset, long bytes, LogSegment nextSegment, long maxTimeMillis) {
        this.segment = segment;
        this.nextOffset = nextOffset;
        this.bytes = bytes;
        this.nextSegment = nextSegment;
        this.maxTimeMillis = maxTimeMillis;
    }

    /** Returns the offset at which the log would start if this segment and all earlier segments were deleted. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Returns the number of bytes that deleting this segment would free. */
    public long bytes() {
        return bytes;
    }

    /** Returns whether all records in this segment were appended before the given time. May read from disk. */
    public boolean isOlderThan(long timeMillis) throws IOException {
        long next = nextSegment == null ? maxTimeMillis : nextSegment.firstAppendTime();
        return next < timeMillis && !hasRecordFrom(timeMillis);
    }

    /**
     * Returns whether this segment has a record appended at or after the given time. Checking the next segment's first
     * timestamp is not enough, because the clock may have moved backwards.
     */
    private boolean hasRecordFrom(long timeMillis) throws IOException {
        try {
            return segment.offsetAtTime(timeMillis) >= 0;
        } catch (CorruptFileException e) {
            // An intact segment can look corrupt if a rewrite has just replaced its file. In that case, return true to
            // keep the segment until the next retention run. For a segment that really is corrupt, return false, so
            // that the corruption does not block retention. Its age is then judged by the next segment's first record
            // alone.
            return segment.isReplaced();
        }
    }
}
