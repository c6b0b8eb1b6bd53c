package io.mq.core.storage.cache;

import io.mq.batch.RecordBatch;
import io.mq.core.storage.segment.LogSlice;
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
public final class LogTail {

    /** The cached runs, by base offset. */
    private final ConcurrentNavigableMap<Long, Run> runs = new ConcurrentSkipListMap<>();

    /** Adjacent batches, and their location in a segment. */
    record Run(List<RecordBatch> batches, long segmentBase, int position, int bytes) {

        private long baseOffset() {
            return batches.get(0).baseOffset();
        }

        private long nextOffset() {
            return batches.getLast().nextOffset();
        }
    }

    void add(Run run) {
        runs.put(run.baseOffset(), run);
    }

    /** Drops the batches before an offset, which compaction may have removed. Any thread may call this. */
    public void removeBefore(long offset) {
        runs.headMap(offset).clear();
    }

    void remove(Run run) {
        runs.remove(run.baseOffset(), run);
    }

    /**
     * Reads and verifies batches like {@code LogSegment.read}, but only from the cache.
     *
     * @return an empty slice if the batch with this offset is not cached, or if a cached batch is corrupt
     */
    public LogSlice read(long offset, int bytesMax, IntFunction<ByteBuffer> buffers) {
        Map.Entry<Long, Run> found = runs.floorEntry(offset);
        if (found == null || found.getValue().nextOffset() <= offset) {
            return LogSlice.EMPTY;
        }
        Run first = found.getValue();
        int position = first.position;
        int index = 0;
        while (first.batches.get(index).nextOffset() <= offset) {
            position += first.batches.get(index++).sizeInBytes();
        }
        List<RecordBatch> batches = collect(first, index, bytesMax);
        // The search passes over the wanted batch if its header is corrupt.
        if (batches.get(0).baseOffset() > offset) {
            return LogSlice.EMPTY;
        }
        for (RecordBatch batch : batches) {
            if (batch.damage().isPresent()) {
                return LogSlice.EMPTY;
            }
        }
        return new LogSlice(first.segmentBase, position, batches, bytesOf(batches, buffers));
    }

    /** Collects the batches from an index of the first run on. Stops at a gap, such as a concurrently evicted run. */
    private List<RecordBatch> collect(Run first, int index, int bytesMax) {
        List<RecordBatch> batches = new ArrayList<>();
        int bytes = 0;
        for (Run run = first; run != null && run.segmentBase == first.segmentBase; run = runs.get(run.nextOffset())) {
            for (int i = batches.isEmpty() ? index : 0; i < run.batches.size(); i++) {
                RecordBatch batch = run.batches.get(i);
                bytes += batch.sizeInBytes();
                if (bytes > bytesMax && !batches.isEmpty()) {
                    return batches;
                }
                batches.add(batch);
            }
        }
        return batches;
    }

    private static ByteBuffer bytesOf(List<RecordBatch> batches, IntFunction<ByteBuffer> buffers) {
        if (batches.size() == 1) {
            return batches.get(0).bytes();
        }
        ByteBuffer all = buffers.apply(LogSlice.sizeOf(batches));
        batches.forEach(batch -> all.put(batch.bytes()));
        return all.flip();
    }
}
