package io.mq.core.search;

import io.mq.core.message.topic.TieredSegment;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the cache misses of one search request across its attempts. Merging partitions by time needs one segment of
 * each partition at once. If the cache cannot hold them, every batch would cost a download, so the search must read
 * one segment after another instead. Not thread-safe.
 */
final class CacheUse {

    private final long cacheBytes;
    private final Set<TieredSegment> missed = new HashSet<>();
    private boolean isThrashing;

    CacheUse(long cacheBytes) {
        this.cacheBytes = cacheBytes;
    }

    /** Returns whether the segments can be read side by side, with half of the cache left to other readers. */
    boolean fits(List<TieredSegment> segments) {
        return !isThrashing
                && (segments.size() <= 1
                        || segments.stream().mapToLong(TieredSegment::bytes).sum() <= cacheBytes / 2);
    }

    void recordMiss(TieredSegment segment) {
        isThrashing |= !missed.add(segment);
    }

    /** Returns whether a segment has left the cache while the request still needed it. */
    boolean isThrashing() {
        return isThrashing;
    }

    int missedSegments() {
        return missed.size();
    }
}
