package io.mq.core.storage.segment;

import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Remembers the file positions of the batches that lookups by offset have scanned. A segment's index is sparse, so a
 * lookup scans many small batches to find one. Without this cache, a reader that jumps around, such as that of delayed
 * messages, would scan them again for each. The oldest positions are evicted first.
 *
 * <p>Thread-safe.
 */
final class BatchPositions {
    private static final int RUN_HEAP_BYTES = 150;

    private final long bytesMax;
    private final AtomicLong segments = new AtomicLong();

    /** This field and the next two are guarded by {@code this}. */
    private final NavigableMap<Key, Run> runs =
            new TreeMap<>(Comparator.comparingLong(Key::segment).thenComparingLong(Key::offset));

    private final SequencedSet<Key> oldestFirst = new LinkedHashSet<>();
    private long bytes;

    private record Key(long segment, long offset) {}

    /** The bytes of a batch in its segment's file. */
    record Extent(int position, int bytes) {}

    /** Adjacent batches of a segment. */
    static final class Run {
        private final long baseOffset;

        /** Where each batch starts, relative to {@link #baseOffset}, and where the last one ends. */
        private final int[] offsets;

        /** Likewise, in the file. */
        private final int[] positions;

        Run(long baseOffset, int[] offsets, int[] positions) {
            this.baseOffset = baseOffset;
            this.offsets = offsets;
            this.positions = positions;
        }

        private Optional<Extent> find(long offset) {
            if (offset - baseOffset >= offsets[offsets.length - 1]) {
                return Optional.empty();
            }
            int found = Arrays.binarySearch(offsets, (int) (offset - baseOffset));
            int batch = found >= 0 ? found : -found - 2;
            return Optional.of(new Extent(positions[batch], positions[batch + 1] - positions[batch]));
        }

        private long heapBytes() {
            return RUN_HEAP_BYTES + 2L * Integer.BYTES * offsets.length;
        }
    }

    /** @param bytesMax the heap to use, of which a batch takes about 10 bytes */
    BatchPositions(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the number under which a segment stores its positions. */
    long addSegment() {
        return segments.incrementAndGet();
    }

    synchronized Optional<Extent> find(long segment, long offset) {
        Map.Entry<Key, Run> before = runs.floorEntry(new Key(segment, offset));
        return before == null || before.getKey().segment != segment
                ? Optional.empty()
                : before.getValue().find(offset);
    }

    /** Replaces a run with the same start, which an active segment may have outgrown. */
    synchronized void add(long segment, Run run) {
        Key key = new Key(segment, run.baseOffset);
        Run replaced = runs.put(key, run);
        oldestFirst.add(key);
        bytes += run.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
        while (bytes > bytesMax) {
            remove(oldestFirst.getFirst());
        }
    }

    synchronized void forget(long segment) {
        List.copyOf(runs.subMap(new Key(segment, 0), new Key(segment + 1, 0)).keySet())
                .forEach(this::remove);
    }

    private void remove(Key key) {
        oldestFirst.remove(key);
        bytes -= runs.remove(key).heapBytes();
    }
}
