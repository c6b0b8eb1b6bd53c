package io.mq.core.read;

import io.mq.batch.RecordBatch;

/** How a read returns a batch that is too large to decompress again for every few records. */
public enum LargeBatches {
    /** As it is stored, for a caller that forwards batches without decoding them. */
    WHOLE,

    /** As a small, cached piece that contains the requested offset. */
    SPLIT,

    /** Whole if the read begins at the batch's first record, and otherwise split. */
    SPLIT_IF_RESUMED;

    /** Returns whether a batch is large and has several offsets. Needs only the header. */
    public static boolean isSplittable(RecordBatch batch) {
        return batch.count() > 1 && batch.uncompressedSize() > BatchCache.SMALL_BYTES_MAX;
    }
}
