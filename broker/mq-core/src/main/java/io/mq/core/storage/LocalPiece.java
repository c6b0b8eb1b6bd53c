package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import java.io.IOException;

/**
 * A segment that is not tiered, as retention sees it.
 *
 * @param nextSegment the next segment, or null if this is the last non-empty segment
 * @param maxTimeMillis the latest append time in the whole log
 */
record LocalPiece(LogSegment segment, long nextOffset, long bytes, LogSegment nextSegment, long maxTimeMillis)
        implements LogPiece {

    @Override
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
