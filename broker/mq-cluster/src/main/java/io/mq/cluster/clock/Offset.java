package io.mq.cluster.clock;

import java.util.List;

/**
 * How far a clock is ahead of this node's monotonic clock, in microseconds. It is a range, because reading a clock takes
 * time. A pause or a slow response widens the range, but does not make it wrong.
 */
record Offset(long min, long max) {

    static Offset exactly(long micros) {
        return new Offset(micros, micros);
    }

    /** Returns the offset of a clock that showed {@code micros} at some point between two monotonic times. */
    static Offset measured(long micros, long beforeMicros, long afterMicros) {
        return new Offset(micros - afterMicros, micros - beforeMicros);
    }

    /** Returns the range of the clock that is at a zero-based position when the clocks are sorted. */
    static Offset ranked(List<Offset> clocks, int position) {
        return new Offset(
                clocks.stream().mapToLong(Offset::min).sorted().toArray()[position],
                clocks.stream().mapToLong(Offset::max).sorted().toArray()[position]);
    }

    long nearestTo(long micros) {
        return Math.max(min, Math.min(max, micros));
    }
}
