package io.mq.core.queue.scan;

/** A key whose messages a scan has left in the log. Those messages lie between the two offsets. */
record BusyKey(long digest, long fromInclusive, long toExclusive) {
    /** Includes the entry in a map. */
    static final int HEAP_BYTES = 104;

    BusyKey startingAt(long offset) {
        return offset <= fromInclusive ? this : new BusyKey(digest, offset, toExclusive);
    }

    boolean isEmpty() {
        return fromInclusive >= toExclusive;
    }
}
