package io.mq.core.backlog;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The offsets that a queue has admitted early, for their priority or past a busy key, or has kept in a replay. It must skip
 * them when it reads up to them. Only the {@link EarlyPage}s with such offsets exist.
 */
final class EarlyOffsets {
    private static final int PAGE_OFFSETS = EarlyPage.OFFSETS;

    static final int PAGE_HEAP_BYTES = 144 + PAGE_OFFSETS / Byte.SIZE;

    private final NavigableMap<Long, EarlyPage> pages = new TreeMap<>();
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
        Map.Entry<Long, EarlyPage> page = covering(offset);
        return page != null && page.getValue().nextAbsent(offset) != offset;
    }

    /** Returns null if no page covers the offset. */
    private Map.Entry<Long, EarlyPage> covering(long offset) {
        Map.Entry<Long, EarlyPage> page = pages.isEmpty() ? null : pages.floorEntry(offset / PAGE_OFFSETS);
        return page != null && offset < page.getValue().end() ? page : null;
    }

    /** Adds an offset that the queue has not read. */
    void add(long offset) {
        Map.Entry<Long, EarlyPage> page = covering(offset);
        long number = page == null ? offset / PAGE_OFFSETS : page.getKey();
        pages.computeIfAbsent(number, first -> new EarlyPage.Bitmap(first * PAGE_OFFSETS, new BitSet(PAGE_OFFSETS)))
                .add(offset);
        changed.add(number);
        size++;
    }

    /**
     * Merges the nearly full pages around some offsets. The set then grows with the messages that stay in the log, and
     * not with those that pass them. Releases before 0.6.0 cannot load the result.
     */
    void compact(LongStream offsets) {
        offsets.map(offset -> offset / PAGE_OFFSETS).distinct().forEach(number -> {
            merge(pages.floorEntry(number), pages.higherEntry(number));
            Map.Entry<Long, EarlyPage> page = pages.floorEntry(number);
            if (page != null) {
                merge(pages.lowerEntry(page.getKey()), page);
            }
        });
    }

    private void merge(Map.Entry<Long, EarlyPage> first, Map.Entry<Long, EarlyPage> second) {
        if (first == null || second == null) {
            return;
        }
        first.getValue()
                .asRun()
                .flatMap(run -> second.getValue().asRun().flatMap(run::followedBy))
                .ifPresent(both -> {
                    pages.put(first.getKey(), both);
                    pages.remove(second.getKey());
                    changed.add(first.getKey());
                    changed.add(second.getKey());
                });
    }

    /** Returns the first offset from {@code from} on that the set does not contain. */
    long nextAbsent(long from) {
        long offset = from;
        while (contains(offset)) {
            offset = covering(offset).getValue().nextAbsent(offset);
        }
        return offset;
    }

    long nextPresent(long from) {
        Map.Entry<Long, EarlyPage> first = covering(from);
        for (EarlyPage page : pages.tailMap(first == null ? from / PAGE_OFFSETS : first.getKey())
                .values()) {
            long offset = page.nextPresent(from);
            if (offset < page.end()) {
                return offset;
            }
        }
        return Long.MAX_VALUE;
    }

    OptionalLong last() {
        if (size == 0) {
            return OptionalLong.empty();
        }
        EarlyPage page = pages.lastEntry().getValue();
        long offset = page.end() - 1;
        while (page.nextAbsent(offset) == offset) {
            offset--;
        }
        return OptionalLong.of(offset);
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
        return pages.headMap(offset / PAGE_OFFSETS, true).values().stream()
                .mapToLong(page -> page.countBelow(offset))
                .sum();
    }

    void removeBelow(long offset) {
        while (size > 0 && nextPresent(0) < offset) {
            long number = pages.firstKey();
            EarlyPage page = pages.get(number);
            size -= page.countBelow(offset);
            page.removeBelow(offset);
            changed.add(number);
            if (page.nextPresent(0) == page.end()) {
                pages.remove(number);
            }
        }
    }

    void removeFrom(long offset) {
        // A run can end only at a page boundary, so cut there, and add the offsets after the boundary again.
        long boundary = offset - offset % PAGE_OFFSETS;
        long[] remaining =
                LongStream.range(boundary, offset).filter(this::contains).toArray();
        while (!pages.isEmpty() && pages.lastEntry().getValue().end() > boundary) {
            Map.Entry<Long, EarlyPage> last = pages.pollLastEntry();
            EarlyPage page = last.getValue();
            changed.add(last.getKey());
            size -= page.countBelow(page.end()) - page.countBelow(boundary);
            if (page instanceof EarlyPage.Run run && run.countBelow(boundary) > 0) {
                pages.put(last.getKey(), run.endingAt(boundary));
            }
        }
        Arrays.stream(remaining).forEach(this::add);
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
                mirror(number), Optional.ofNullable(pages.get(number)).map(EarlyPage::pack)));
        changed.clear();
    }

    Stream<Long> pageNumbers() {
        return Stream.concat(pages.keySet().stream(), changed.stream()).map(EarlyOffsets::mirror);
    }

    void load(long storedNumber, ByteBuffer content) {
        EarlyPage page = EarlyPage.unpack(mirror(storedNumber), content);
        pages.put(mirror(storedNumber), page);
        size += page.countBelow(page.end());
    }
}
