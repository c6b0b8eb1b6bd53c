package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import io.mq.batch.Slices;
import io.mq.core.storage.LogTail.CachedBatch;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Caches the newest batches of all logs within a shared memory budget. The oldest batch is evicted first, regardless of
 * its log. Used only by the state machine thread.
 *
 * <p>The budget is deliberately small. A reader that has caught up needs only the last few milliseconds of data, and
 * older data is in the page cache. Keeping batches longer would only add GC work.
 */
final class TailCache {

    /**
     * A batch is cached only if it takes at most {@code 1 / BATCHES_MIN} of the budget, so that one large batch cannot
     * evict all the others.
     */
    private static final int BATCHES_MIN = 8;

    /** The approximate heap overhead of a cached batch. */
    private static final int OVERHEAD_BYTES = 200;

    private final long bytesMax;
    private final Queue<CacheEntry> oldestFirst = new ArrayDeque<>();
    private long bytes;

    private record CacheEntry(LogTail tail, CachedBatch placed) {

        int size() {
            return placed.batch().sizeInBytes() + OVERHEAD_BYTES;
        }
    }

    /** @param bytesMax the memory budget; 0 disables the cache */
    TailCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Caches consecutive batches that start at {@code position} in a segment. They must be visible to readers. */
    void add(LogTail tail, long segmentBase, int position, List<RecordBatch> batches) {
        int at = position;
        for (RecordBatch batch : batches) {
            if (batch.sizeInBytes() + OVERHEAD_BYTES <= bytesMax / BATCHES_MIN) {
                add(new CacheEntry(tail, new CachedBatch(detached(batch), segmentBase, at)));
            }
            at += batch.sizeInBytes();
        }
    }

    /**
     * Copies a batch if it is a small slice of a journal block or Raft entry. Caching the slice would keep the whole
     * block or entry in memory.
     */
    private static RecordBatch detached(RecordBatch batch) {
        return RecordBatch.wrap(Slices.detach(batch.bytes(), OVERHEAD_BYTES));
    }

    private void add(CacheEntry entry) {
        entry.tail.add(entry.placed);
        oldestFirst.add(entry);
        bytes += entry.size();
        while (bytes > bytesMax) {
            CacheEntry oldest = oldestFirst.remove();
            oldest.tail.remove(oldest.placed);
            bytes -= oldest.size();
        }
    }
}
