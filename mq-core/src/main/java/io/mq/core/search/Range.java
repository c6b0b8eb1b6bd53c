package io.mq.core.search;

/** Offsets of a partition that have yet to be looked at: {@code from} is the first, {@code to} is behind the last. */
record Range(long from, long to) {
    Range {
        to = Math.max(from, to);
    }

    long size() {
        return to - from;
    }
}
