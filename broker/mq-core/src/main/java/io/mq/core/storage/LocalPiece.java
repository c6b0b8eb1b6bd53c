package io.mq.core.storage;

import io.mq.core.storage.segment.LogSegment;
import java.io.IOException;

/** A segment that is not tiered, as retention sees it. */
record LocalPiece(SegmentLog log, LogSegment segment, long nextOffset, long bytes) implements LogPiece {

    @Override
    public boolean isOlderThan(long timeMillis) {
        return lastTimeMillis() < timeMillis && !hasRecordFrom(timeMillis);
    }

    /** Prefers a closed segment's own last record, because in a quiet log the next one can be much younger. */
    private long lastTimeMillis() {
        return segment.baseOffset() == log.activeBaseOffset()
                ? log.maxTimeMillis()
                : log.times()
                        .findAppendTime(nextOffset - 1)
                        .orElseGet(() -> log.times().timeAfter(segment));
    }

    /**
     * Returns whether this segment has a record appended at or after the given time. Checking the last record's
     * timestamp is not enough, because the clock may have moved backwards.
     */
    private boolean hasRecordFrom(long timeMillis) {
        try {
            return segment.offsetAtTime(timeMillis) >= 0;
        } catch (IOException e) {
            // An intact segment can look corrupt if a rewrite has just replaced its file, so keep it until the next
            // run. Real damage must not block retention: the later records alone then give the segment's age.
            return segment.isReplaced();
        }
    }
}
