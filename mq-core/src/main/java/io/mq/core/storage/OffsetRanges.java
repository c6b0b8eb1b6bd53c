package io.mq.core.storage;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of offsets that forgets its shortest ranges to stay small. Safe for use by any thread. */
public final class OffsetRanges {

    /** Every log has a set. One range grows at the log's end, and one for each reader that is behind. */
    private static final int RANGES_MAX = 8;

    /** Guarded by {@code this}. From the first offset of each range to the offset after it; no two touch. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    public synchronized void add(long fromInclusive, long toExclusive) {
        Map.Entry<Long, Long> before = ends.floorEntry(fromInclusive);
        long from = before != null && before.getValue() >= fromInclusive ? before.getKey() : fromInclusive;
        long to = toExclusive;
        for (var next = ends.higherEntry(from); next != null && next.getKey() <= to; next = ends.higherEntry(from)) {
            to = Math.max(to, ends.remove(next.getKey()));
        }
        ends.merge(from, to, Math::max);
        if (ends.size() > RANGES_MAX) {
            // The range that was added to may be about to grow, however short it is.
            ends.remove(Collections.min(
                            ends.entrySet(),
                            Comparator.comparingLong(range ->
                                    range.getKey() == from ? Long.MAX_VALUE : range.getValue() - range.getKey()))
                    .getKey());
        }
    }

    public synchronized boolean contains(long fromInclusive, long toExclusive) {
        Map.Entry<Long, Long> range = ends.floorEntry(fromInclusive);
        return range != null && range.getValue() >= toExclusive;
    }
}
