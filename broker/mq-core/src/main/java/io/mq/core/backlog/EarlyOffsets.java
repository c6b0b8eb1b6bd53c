package io.mq.core.backlog;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The offsets that a queue has admitted early, for their priority, and that it must skip when it reads up to them. A
 * bitmap in pages, of which only those with such offsets exist.
 */
final class EarlyOffsets {
    private static final int PAGE_OFFSETS = 4096;

    static final int PAGE_HEAP_BYTES = 120 + PAGE_OFFSETS / Byte.SIZE;

    private final NavigableMap<Long, BitSet> pages = new TreeMap<>();
    private final Set<Long> changed = new TreeSet<>();
    private long size;

    @FunctionalInterface
    interface RangeVisitor {
        void visit(long fromInclusive, long toExclusive);
    }

    long size() {
        return size;
    }

    boolean contains(long offset) {
        BitSet page = size == 0 ? null : pages.get(offset / PAGE_OFFSETS);
        return page != null && page.get(bitOf(offset));
    }

    /** Adds an offset that the set does not contain. */
    void add(long offset) {
        pages.computeIfAbsent(offset / PAGE_OFFSETS, number -> new BitSet(PAGE_OFFSETS))
                .set(bitOf(offset));
        changed.add(offset / PAGE_OFFSETS);
        size++;
    }

    /** Returns the first offset from {@code from} on that the set does not contain. */
    long nextAbsent(long from) {
        long offset = from;
        while (contains(offset)) {
            offset += pages.get(offset / PAGE_OFFSETS).nextClearBit(bitOf(offset)) - bitOf(offset);
        }
        return offset;
    }

    private long nextPresent(long from) {
        for (Map.Entry<Long, BitSet> page : pages.tailMap(from / PAGE_OFFSETS).entrySet()) {
            long first = page.getKey() * PAGE_OFFSETS;
            int bit = page.getValue().nextSetBit((int) Math.max(0, from - first));
            if (bit >= 0) {
                return first + bit;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Visits the parts of a range that the set does not contain. */
    void forEachGap(long fromInclusive, long toExclusive, RangeVisitor visitor) {
        for (long start = nextAbsent(fromInclusive); start < toExclusive; ) {
            long end = Math.min(toExclusive, nextPresent(start));
            visitor.visit(start, end);
            start = nextAbsent(end);
        }
    }

    long countBelow(long offset) {
        return pages.headMap(offset / PAGE_OFFSETS, true).entrySet().stream()
                .mapToLong(page ->
                        page.getValue().get(0, bitsBelow(offset, page.getKey())).cardinality())
                .sum();
    }

    void removeBelow(long offset) {
        while (size > 0 && nextPresent(0) < offset) {
            long number = pages.firstKey();
            BitSet page = pages.get(number);
            size -= page.cardinality();
            page.clear(0, bitsBelow(offset, number));
            size += page.cardinality();
            changed.add(number);
            if (page.isEmpty()) {
                pages.remove(number);
            }
        }
    }

    private static int bitsBelow(long offset, long pageNumber) {
        return (int) Math.min(PAGE_OFFSETS, offset - pageNumber * PAGE_OFFSETS);
    }

    private static int bitOf(long offset) {
        return (int) (offset % PAGE_OFFSETS);
    }

    long heapBytes() {
        return (long) pages.size() * PAGE_HEAP_BYTES;
    }

    /** Converts a page's number to its number in a checkpoint, which is below {@link Backlog#HEAD}, and back. */
    private static long mirror(long number) {
        return Backlog.HEAD - 1 - number;
    }

    void takeChanges(Map<Long, Optional<ByteBuffer>> target) {
        changed.forEach(number -> target.put(
                mirror(number),
                Optional.ofNullable(pages.get(number)).map(page -> ByteBuffer.wrap(page.toByteArray()))));
        changed.clear();
    }

    Stream<Long> pageNumbers() {
        return Stream.concat(pages.keySet().stream(), changed.stream()).map(EarlyOffsets::mirror);
    }

    void load(long storedNumber, ByteBuffer content) {
        BitSet page = BitSet.valueOf(content);
        pages.put(mirror(storedNumber), page);
        size += page.cardinality();
    }
}
