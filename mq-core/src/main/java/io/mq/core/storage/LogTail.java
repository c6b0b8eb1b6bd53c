package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;

/**
 * The newest batches of one log, cached in memory for readers that have caught up. The cache may have gaps, and missing
 * batches are read from the segment file. One thread adds and evicts batches, through {@link TailCache}. Any thread may
 * read.
 */
final class LogTail {

    /** The cached batches, by base offset. */
    private final ConcurrentNavigableMap<Long, CachedBatch> batches = new ConcurrentSkipListMap<>();

    /** A cached batch and its location in a segment. */
    record CachedBatch(RecordBatch batch, long segmentBase, int position) {

        private boolean isFollowedBy(CachedBatch next) {
            return next.segmentBase == segmentBase && next.position == position + batch.sizeInBytes();
        }
    }

    void add(CachedBatch cached) {
        batches.put(cached.batch.baseOffset(), cached);
    }

    void remove(CachedBatch cached) {
        batches.remove(cached.batch.baseOffset(), cached);
    }

    /**
     * Reads and verifies batches like {@link LogSegment#read}, but only from the cache.
     *
     * @return an empty slice if the batch with this offset is not cached, or if a cached batch is corrupt
     */
    LogSlice read(long offset, int bytesMax, IntFunction<ByteBuffer> buffers) {
        Map.Entry<Long, CachedBatch> first = batches.floorEntry(offset);
        if (first == null || first.getValue().batch.nextOffset() <= offset) {
            return LogSlice.EMPTY;
        }
        CachedBatch start = first.getValue();
        List<RecordBatch> run = runFrom(start, bytesMax);
        if (run.stream().anyMatch(batch -> batch.damage().isPresent())) {
            return LogSlice.EMPTY;
        }
        return new LogSlice(start.segmentBase, start.position, run, bytesOf(run, buffers));
    }

    /**
     * Collects adjacent batches, beginning with {@code start}. Stops at a gap, such as a concurrently evicted batch.
     */
    private List<RecordBatch> runFrom(CachedBatch start, int bytesMax) {
        List<RecordBatch> run = new ArrayList<>();
        run.add(start.batch);
        int bytes = start.batch.sizeInBytes();
        CachedBatch last = start;
        for (CachedBatch next : batches.tailMap(start.batch.baseOffset(), false).values()) {
            bytes += next.batch.sizeInBytes();
            if (bytes > bytesMax || !last.isFollowedBy(next)) {
                break;
            }
            run.add(next.batch);
            last = next;
        }
        return run;
    }

    private static ByteBuffer bytesOf(List<RecordBatch> run, IntFunction<ByteBuffer> buffers) {
        if (run.size() == 1) {
            return run.get(0).bytes();
        }
        ByteBuffer all = buffers.apply(LogSlice.sizeOf(run));
        run.forEach(batch -> all.put(batch.bytes()));
        return all.flip();
    }
}
