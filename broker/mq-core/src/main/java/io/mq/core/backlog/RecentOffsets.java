package io.mq.core.backlog;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The last offsets of a sequence, for readers that each remember how far they have read. Thread-safe.
 */
public final class RecentOffsets {
    /** Covers the messages of one command. */
    private static final int CAPACITY = 1024;

    /** Grows up to {@link #CAPACITY}. */
    private long[] ring = new long[1];

    private long end;

    synchronized void add(long offset) {
        if (end == ring.length && end < CAPACITY) {
            ring = Arrays.copyOf(ring, 2 * ring.length);
        }
        ring[(int) (end++ % CAPACITY)] = offset;
    }

    /** Returns the position of the next offset to be added. */
    public synchronized long end() {
        return end;
    }

    /** Returns the offsets from a position on, or empty if some of them have been overwritten. */
    public synchronized Optional<long[]> from(long position) {
        return end - position > CAPACITY
                ? Optional.empty()
                : Optional.of(LongStream.range(position, end)
                        .map(each -> ring[(int) (each % CAPACITY)])
                        .toArray());
    }

    synchronized long heapBytes() {
        return (long) Long.BYTES * ring.length;
    }
}
