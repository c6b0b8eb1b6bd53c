package io.mq.core.backlog;

import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * A compact set of offsets, ordered by rank and then by offset. Internally, a <em>position</em> combines the two in
 * one number that sorts in that order. Not thread-safe.
 */
public final class RankedOffsets {
    static final long NONE = Long.MAX_VALUE;

    private static final int OFFSET_BITS = 56;
    private static final int PAGE_OFFSETS = 1024;
    private static final int PAGE_HEAP_BYTES = 232;

    /** The pages by their first position. */
    private final NavigableMap<Long, BitSet> pages = new TreeMap<>();

    private int rankMax;

    /** @param rank a small number; 0 comes first */
    public void add(int rank, long offset) {
        rankMax = Math.max(rankMax, rank);
        pages.computeIfAbsent(pageOf(position(rank, offset)), first -> new BitSet(PAGE_OFFSETS))
                .set(bitOf(offset));
    }

    public void clear() {
        pages.clear();
    }

    public long heapBytes() {
        return (long) pages.size() * PAGE_HEAP_BYTES;
    }

    /** Returns the lowest offset of the lowest rank. */
    public OptionalLong first() {
        return pages.isEmpty() ? OptionalLong.empty() : OptionalLong.of(offsetOf(ceiling(0)));
    }

    public void remove(long offset) {
        long position = find(offset);
        if (position != NONE) {
            removeAt(position);
        }
    }

    void removeAt(long position) {
        BitSet page = pages.get(pageOf(position));
        page.clear(bitOf(position));
        if (page.isEmpty()) {
            pages.remove(pageOf(position));
        }
    }

    /** @param nextInUse returns the first offset at or after its argument that is still of interest */
    void dropUnusedPages(LongUnaryOperator nextInUse) {
        pages.keySet().removeIf(first -> nextInUse.applyAsLong(offsetOf(first)) >= offsetOf(first) + PAGE_OFFSETS);
    }

    /** Returns the first position at or after the given one, or {@link #NONE}. */
    long ceiling(long position) {
        BitSet page = pages.get(pageOf(position));
        int bit = page == null ? -1 : page.nextSetBit(bitOf(position));
        if (bit >= 0) {
            return pageOf(position) + bit;
        }
        Map.Entry<Long, BitSet> later = pages.higherEntry(position);
        return later == null ? NONE : later.getKey() + later.getValue().nextSetBit(0);
    }

    /** Returns the position of an offset, or {@link #NONE}. */
    long find(long offset) {
        for (int rank = rankMax; rank >= 0; rank--) {
            BitSet page = pages.get(pageOf(position(rank, offset)));
            if (page != null && page.get(bitOf(offset))) {
                return position(rank, offset);
            }
        }
        return NONE;
    }

    static int rankOf(long position) {
        return (int) (position >>> OFFSET_BITS);
    }

    static long offsetOf(long position) {
        return position & ((1L << OFFSET_BITS) - 1);
    }

    private static long position(long rank, long offset) {
        return rank << OFFSET_BITS | offset;
    }

    private static long pageOf(long position) {
        return position - bitOf(position);
    }

    private static int bitOf(long position) {
        return (int) (position % PAGE_OFFSETS);
    }
}
