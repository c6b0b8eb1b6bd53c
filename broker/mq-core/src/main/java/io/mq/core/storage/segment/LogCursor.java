package io.mq.core.storage.segment;

/**
 * A reader's position in a log. Holds the next offset to read, and caches the file position of that offset so that
 * sequential reads need no index lookup. Not thread-safe.
 */
public final class LogCursor {

    private static final long NO_HINT = -1;

    private long nextOffset;

    /** The base offset of the segment that {@link #position} refers to, or {@code NO_HINT} if no position is cached. */
    private long segmentBase = NO_HINT;

    /** Tells the versions of that segment apart, because compaction moves its batches. */
    private long segmentDigest;

    /** The file position of the batch that contains {@link #nextOffset}. */
    private int position;

    public LogCursor(long nextOffset) {
        this.nextOffset = nextOffset;
    }

    public long nextOffset() {
        return nextOffset;
    }

    /** Moves to an offset, and discards the cached file position. */
    public void moveTo(long offset) {
        nextOffset = offset;
        segmentBase = NO_HINT;
    }

    /**
     * Moves to an offset, and caches the offset's file position. The position is computed from a slice that was read
     * earlier.
     *
     * @param bytesBefore the number of bytes in the slice before the batch that contains the offset
     */
    public void moveTo(long offset, LogSlice slice, int bytesBefore) {
        nextOffset = offset;
        segmentBase = slice.segmentBase();
        segmentDigest = slice.segmentDigest();
        position = slice.position() + bytesBefore;
    }

    /** Discards the cached file position, which may be stale. Returns whether a position was cached. */
    public boolean clearCachedPosition() {
        boolean wasKnown = segmentBase != NO_HINT;
        segmentBase = NO_HINT;
        return wasKnown;
    }

    boolean hasHintFor(SegmentVersion segment) {
        return segmentBase == segment.baseOffset() && segmentDigest == segment.digest();
    }

    int position() {
        return position;
    }
}
