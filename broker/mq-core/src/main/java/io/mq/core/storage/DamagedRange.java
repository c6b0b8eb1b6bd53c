package io.mq.core.storage;

/**
 * Consecutive offsets of a segment that cannot be read.
 *
 * @param position the file position at which the first of their batches belongs
 */
public record DamagedRange(long from, long toExclusive, int position) {

    boolean contains(long offset) {
        return from <= offset && offset < toExclusive;
    }

    @Override
    public String toString() {
        return from + " to " + (toExclusive - 1);
    }
}
