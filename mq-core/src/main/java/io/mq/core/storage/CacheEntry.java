package io.mq.core.storage;

import io.mq.core.message.TieredSegment;
import java.util.concurrent.CompletableFuture;

/**
 * A segment in the {@link SegmentCache}, with the usage that decides when it may be replaced. Times are counted in the
 * cache's ticks. Fields are guarded by the cache's lock unless noted.
 */
final class CacheEntry {

    /** A finished segment stays briefly, because a queue reads its records again to deliver them. */
    private static final int LINGER_TICKS = 2;

    /** After 30 seconds without a read, the reader has probably gone. */
    private static final int ABANDONED_TICKS = 300;

    /** An unfinished segment keeps its place for at least one second. */
    private static final int TURN_TICKS_MIN = 10;

    /** A turn is longer than the download, so that most of the time goes into reading. */
    private static final int TURN_PER_DOWNLOAD = 2;

    /** A reader that is still active after this many turns gives way, so that it cannot starve the others. */
    private static final int TURNS_MAX = 5;

    /** Read-ahead starts after an eighth of the segment has been read, which a single lookup does not reach. */
    private static final int SEQUENTIAL_DIVISOR = 8;

    final TieredSegment tiered;
    final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final LogSegment segment;

    /** Whether a reader has asked for the segment, as opposed to read-ahead. */
    boolean isRequested;

    boolean isLoaded;
    boolean isBroken;
    int users;
    long startedAt;
    long loadedAt;
    long usedAt;

    /** Written only by the download thread. */
    volatile long downloadedBytes;

    /** Whether the last reader needs no more of this segment. */
    private volatile boolean isFinished;

    /** Guarded by {@code this}. */
    private long lastOffset = -1;

    /** The bytes returned by reads that moved forward. Guarded by {@code this}. */
    private long forwardBytes;

    CacheEntry(TieredSegment tiered, LogSegment segment) {
        this.tiered = tiered;
        this.segment = segment;
    }

    LogSegment segment() {
        return segment;
    }

    /** Records a read, and returns whether the segment is being read sequentially. */
    synchronized boolean recordRead(long offset, LogSlice slice) {
        forwardBytes += offset > lastOffset ? slice.sizeInBytes() : 0;
        lastOffset = offset;
        isFinished = slice.nextOffset() >= tiered.endOffset();
        return forwardBytes >= tiered.bytes() / SEQUENTIAL_DIVISOR;
    }

    synchronized void recordLookup() {
        if (lastOffset < 0) {
            isFinished = true;
        }
    }

    boolean isRemovable() {
        return isLoaded && users == 0;
    }

    /** Returns whether no reader is expected to need the segment again. */
    boolean isSpent(long now) {
        return now - usedAt >= (isFinished ? LINGER_TICKS : ABANDONED_TICKS);
    }

    /** Returns whether the segment has been available long enough to give way to a waiting reader. */
    boolean hasHadItsTurn(long now) {
        long turn = Math.max(TURN_TICKS_MIN, TURN_PER_DOWNLOAD * (loadedAt - startedAt));
        return now - usedAt >= turn || now - loadedAt >= TURNS_MAX * turn;
    }
}
