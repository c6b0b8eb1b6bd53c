package io.mq.core.search;

/** The offsets of a partition that remain to be searched. {@code from} is inclusive and {@code to} is exclusive. */
record Range(long from, long to) {
    Range {
        to = Math.max(from, to);
    }

    long size() {
        return to - from;
    }
}
