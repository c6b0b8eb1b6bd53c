package io.mq.core.storage.cache;

import io.mq.batch.RecordBatch;
import io.mq.core.storage.cache.LogTail.Run;
import io.mq.core.storage.segment.LogSlice;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Caches the newest batches of all logs within a shared memory budget. The oldest are evicted first, regardless of
 * their log. Used only by the state machine thread.
 *
 * <p>The budget is deliberately small. A reader that has caught up needs only the last few milliseconds of data, and
 * older data is in the page cache. Keeping batches longer would only add GC work.
 */
public final class TailCache {

    /**
     * An entry takes at most {@code 1 / ENTRIES_MIN} of the budget, so that it cannot evict all the others. A larger
     * batch is not cached.
     */
    private static final int ENTRIES_MIN = 8;

    /** The approximate heap overhead of a cached batch. */
    private static final int OVERHEAD_BYTES = 200;

    /**
     * How much older than the newest batch an entry may be. At a low rate, the budget alone would keep thousands of
     * entries, and copying them would take half of each young GC.
     */
    static final long AGE_MILLIS_MAX = 200;

    private final long bytesMax;
    private final Queue<CacheEntry> oldestFirst = new ArrayDeque<>();
    private long bytes;

    private record CacheEntry(LogTail tail, Run run) {

        long appendTimeMillis() {
            return run.batches().get(0).appendTimeMillis();
        }

        int size() {
            return run.bytes() + run.batches().size() * OVERHEAD_BYTES;
        }
    }

    /** @param bytesMax the memory budget; 0 disables the cache */
    public TailCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Caches consecutive batches that start at {@code position} in a segment. They must be visible to readers. Small
     * batches share an entry, because indexing each of them would cost more than writing it to the segment.
     */
    public void add(LogTail tail, long segmentBase, int position, List<RecordBatch> batches) {
        int at = position;
        int next = 0;
        while (next < batches.size()) {
            List<RecordBatch> run = runFrom(batches, next);
            if (run.isEmpty()) {
                at += batches.get(next++).sizeInBytes();
            } else {
                int runBytes = LogSlice.sizeOf(run);
                add(new CacheEntry(tail, new Run(run, segmentBase, at, runBytes)));
                at += runBytes;
                next += run.size();
            }
        }
    }

    /** Returns as many batches as fit into one entry, which is none if the first is too large. */
    private List<RecordBatch> runFrom(List<RecordBatch> batches, int first) {
        int end = first;
        for (long size = 0; end < batches.size(); end++) {
            size += batches.get(end).sizeInBytes() + OVERHEAD_BYTES;
            if (size > bytesMax / ENTRIES_MIN) {
                break;
            }
        }
        RecordBatch[] run = new RecordBatch[end - first];
        for (int i = 0; i < run.length; i++) {
            // A small slice of a journal block or Raft entry would keep the whole block or entry in memory.
            run[i] = batches.get(first + i).detached(OVERHEAD_BYTES);
        }
        return List.of(run);
    }

    private void add(CacheEntry entry) {
        entry.tail.add(entry.run);
        oldestFirst.add(entry);
        bytes += entry.size();
        while (bytes > bytesMax
                || entry.appendTimeMillis() - oldestFirst.element().appendTimeMillis() > AGE_MILLIS_MAX) {
            CacheEntry oldest = oldestFirst.remove();
            oldest.tail.remove(oldest.run);
            bytes -= oldest.size();
        }
    }
}
