package io.mq.core.storage.cache;

import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import java.util.concurrent.CompletableFuture;

/**
 * A segment in the {@link SegmentCache}, with the usage that decides when it may be replaced. Times are counted in the
 * cache's ticks. Fields are guarded by the cache's lock unless noted.
 */
public final class CacheEntry {

    /** A fully read segment stays cached briefly, because a queue reads its records again to deliver them. */
    private static final int LINGER_TICKS = 2;

    /** After 30 seconds without a read, the reader has probably gone. */
    private static final int ABANDONED_TICKS = 300;

    /**
     * The minimum turn: one second. A turn is how long a partly read segment may be idle before a waiting reader can
     * replace it.
     */
    private static final int TURN_TICKS_MIN = 10;

    /** The length of a turn as a multiple of the download time, so that more time is spent reading than downloading. */
    private static final int TURN_PER_DOWNLOAD = 2;

    /** After this many turns, even a segment that is still being read may be replaced, so that no reader starves. */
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

    /** Whether the first read began after the first batch, as that of a backward reader does. Guarded by {@code this}. */
    private boolean hasSkippedStart;

    /** The bytes returned by reads that moved forward. Guarded by {@code this}. */
    private long forwardBytes;

    CacheEntry(TieredSegment tiered, LogSegment segment) {
        this.tiered = tiered;
        this.segment = segment;
    }

    public LogSegment segment() {
        return segment;
    }

    /** Records a read, and returns whether the segment is being read sequentially. */
    public synchronized boolean recordRead(long offset, LogSlice slice) {
        forwardBytes += offset > lastOffset ? slice.sizeInBytes() : 0;
        boolean isAtStart = slice.batches().get(0).baseOffset() <= tiered.baseOffset();
        hasSkippedStart |= lastOffset < 0 && !isAtStart;
        lastOffset = offset;
        isFinished = slice.nextOffset() >= tiered.endOffset() || (isAtStart && hasSkippedStart);
        return forwardBytes >= tiered.bytes() / SEQUENTIAL_DIVISOR;
    }

    public synchronized void recordLookup() {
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

    /** Returns whether the segment has been idle or cached long enough to be replaced for a waiting reader. */
    boolean hasHadItsTurn(long now) {
        long turn = Math.max(TURN_TICKS_MIN, TURN_PER_DOWNLOAD * (loadedAt - startedAt));
        return now - usedAt >= turn || now - loadedAt >= TURNS_MAX * turn;
    }
}
