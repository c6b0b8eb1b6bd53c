package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import java.io.IOException;

/** A part of a log that can be given up as a whole: one segment. */
public final class LogPiece {

    private final LogSegment segment;
    private final long nextOffset;
    private final long bytes;

    /** The segment behind this one; null behind the last one that holds something. */
    private final LogSegment follower;

    private final long maxTimeMillis;

    LogPiece(LogSegment segment, long nextOffset, long bytes, LogSegment follower, long maxTimeMillis) {
        this.segment = segment;
        this.nextOffset = nextOffset;
        this.bytes = bytes;
        this.follower = follower;
        this.maxTimeMillis = maxTimeMillis;
    }

    /** The log's start if this piece, and all before it, are given up. */
    public long nextOffset() {
        return nextOffset;
    }

    /** What giving it up frees. */
    public long bytes() {
        return bytes;
    }

    /** Whether all its records were appended before this time; may read from the disk. */
    public boolean isOlderThan(long timeMillis) throws IOException {
        long next = follower == null ? maxTimeMillis : follower.firstAppendTime();
        return next < timeMillis && !hasRecordFrom(timeMillis);
    }

    /** Where the clock went back, the next segment may begin with an older record than this one has. */
    private boolean hasRecordFrom(long timeMillis) throws IOException {
        try {
            return segment.offsetAtTime(timeMillis) >= 0;
        } catch (CorruptFileException e) {
            // Where the records cannot be asked, the next segment decides: this one would stay for ever otherwise.
            // One that was replaced meanwhile can be asked the next time.
            return segment.isReplaced();
        }
    }
}
