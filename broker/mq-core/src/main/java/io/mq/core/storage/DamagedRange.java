package io.mq.core.storage;

/**
 * Consecutive offsets of a segment that cannot be read.
 *
 * @param position the file position at which the first of their batches belongs
 * @param positionMax the file position at which their batches end at the latest
 */
public record DamagedRange(long from, long toExclusive, int position, int positionMax) {

    public boolean contains(long offset) {
        return from <= offset && offset < toExclusive;
    }

    @Override
    public String toString() {
        return from + " to " + (toExclusive - 1);
    }
}
