package io.mq.core.storage;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A set of offsets, stored as a bounded number of ranges. When there are too many, the shortest range is dropped.
 * Thread-safe.
 */
public final class OffsetRanges {

    /**
     * The usual maximum number of ranges. It is small to save memory, because every log has an instance of this class. A log
     * typically needs one range for its newest messages, and one for each lagging reader.
     */
    private static final int RANGES_MAX = 8;

    /**
     * Maps the first offset of each range to its exclusive end. Ranges never overlap or touch. Guarded by {@code this}.
     */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    private final int rangesMax;

    public OffsetRanges() {
        this(RANGES_MAX);
    }

    private OffsetRanges(int rangesMax) {
        this.rangesMax = rangesMax;
    }

    /** Returns a set that never drops a range. */
    public static OffsetRanges unbounded() {
        return new OffsetRanges(Integer.MAX_VALUE);
    }

    public synchronized boolean isEmpty() {
        return ends.isEmpty();
    }

    public synchronized void add(long fromInclusive, long toExclusive) {
        Map.Entry<Long, Long> before = ends.floorEntry(fromInclusive);
        long from = before != null && before.getValue() >= fromInclusive ? before.getKey() : fromInclusive;
        long to = toExclusive;
        for (var next = ends.higherEntry(from); next != null && next.getKey() <= to; next = ends.higherEntry(from)) {
            to = Math.max(to, ends.remove(next.getKey()));
        }
        ends.merge(from, to, Math::max);
        if (ends.size() > rangesMax) {
            // Drop the shortest range. Exempt the range that has just received offsets, because it is likely to keep
            // growing.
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
