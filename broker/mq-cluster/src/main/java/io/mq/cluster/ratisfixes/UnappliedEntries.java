package io.mq.cluster.ratisfixes;

import java.util.NavigableMap;
import java.util.TreeMap;

/** Tracks the size of the entries that a follower has appended but not yet applied. Not thread-safe. */
final class UnappliedEntries {

    /** The size in bytes of each append request, keyed by the request's last index. */
    private final NavigableMap<Long, Long> bytesByLast = new TreeMap<>();

    private long bytes;

    /** Records an append. It replaces any earlier entries from index {@code first} on. */
    void recordAppend(long first, long last, long size) {
        forget(bytesByLast.tailMap(first, true));
        bytesByLast.put(last, size);
        bytes += size;
    }

    /** Returns the size in bytes of the appends that extend beyond the applied index. */
    long bytesAfter(long applied) {
        forget(bytesByLast.headMap(applied, true));
        return bytes;
    }

    private void forget(NavigableMap<Long, Long> requests) {
        for (long size : requests.values()) {
            bytes -= size;
        }
        requests.clear();
    }
}
