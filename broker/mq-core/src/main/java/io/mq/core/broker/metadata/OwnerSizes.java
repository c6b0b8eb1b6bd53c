package io.mq.core.broker.metadata;

/** The sizes of one kind's {@link Owner}s, summed by powers of two, so that no request has to visit them all. Not thread-safe. */
final class OwnerSizes {

    private final int[] counts = new int[Long.SIZE];
    private final long[] sums = new long[Long.SIZE];

    void resize(long before, long after) {
        add(before, -1);
        add(after, 1);
    }

    private void add(long size, int count) {
        if (size > 0) {
            int bucket = Long.numberOfLeadingZeros(size);
            counts[bucket] += count;
            sums[bucket] += count * size;
        }
    }

    /** Returns the sum if no owner counts for more than {@code cap}. It is up to 21 % too high, but never too low. */
    long sumCappedAt(long cap) {
        long sum = 0;
        for (int bucket = 0; bucket < Long.SIZE; bucket++) {
            sum += Math.min(sums[bucket], counts[bucket] * cap);
        }
        return sum;
    }
}
