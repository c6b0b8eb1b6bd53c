package io.mq.core.delivery;

import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.message.PartitionId;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.OffsetRecord;
import io.mq.core.storage.OffsetRanges;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes filtered and expired records from stored batches. The offsets in a batch must be consecutive, so removing a
 * record cuts the batch in two. For example, removing offset 5 from the batch 0-9 yields the batches 0-4 and 6-9. A
 * batch that loses no records is left unchanged, unless it is {@linkplain RecordBatch#isServerOnly server-only}: a
 * sparse batch is cut at its gaps, and a verbatim one is converted.
 *
 * <p>Without a filter or a topic TTL, only a trim or a record's own TTL header can remove it. Untrimmed batches that
 * are known to have no TTL headers are not decoded.
 *
 * <p>An instance processes one slice, on one thread.
 */
public final class BatchCutter {

    /**
     * The number of record bytes to examine before giving the thread to other readers. A single larger batch is still
     * examined in full.
     */
    static final int EXAMINED_BYTES_MAX = 256 << 10;

    /** Like {@link #EXAMINED_BYTES_MAX}, for the cheaper scan that looks only for TTL headers. */
    private static final int SEARCHED_BYTES_MAX = 4 << 20;

    /**
     * A new batch with fewer record bytes than this is left uncompressed, because compressing it costs more than it
     * saves.
     */
    private static final int COMPRESSED_BYTES_MIN = 4 << 10;

    private final DeliveryFilter deliveryFilter;
    private final PartitionId partition;
    private final OffsetRanges withoutTtl;
    private final long logStart;
    private final DeliveryAttempts attempts;
    private final int bytesMax;
    private final int batchesMax;

    private final List<RecordBatch> kept = new ArrayList<>();
    private int keptBytes;
    private long examinedBytes;

    /**
     * The result of filtering a slice.
     *
     * @param slice the remaining batches, possibly none
     * @param nextOffset the offset at which to continue after the whole slice has been sent
     * @param isFiltered true if the records were checked one by one, false if the batches were passed through unchanged
     */
    public record Cut(LogSlice slice, long nextOffset, boolean isFiltered) {}

    /** @param bytesMax the maximum size of the result, unless its first batch is larger */
    public BatchCutter(
            DeliveryFilter deliveryFilter,
            PartitionId partition,
            SegmentLog log,
            DeliveryAttempts attempts,
            int bytesMax,
            int batchesMax) {
        this.deliveryFilter = deliveryFilter;
        this.partition = partition;
        this.withoutTtl = log.withoutTtl();
        this.logStart = log.start();
        this.attempts = attempts;
        this.bytesMax = bytesMax;
        this.batchesMax = batchesMax;
    }

    /** @param decrypted the decrypted batches to filter; must not be empty */
    public Cut cut(LogSlice decrypted, long fromOffset) {
        LogSlice untouched = deliveryFilter.hasFilterOrTopicTtl() || hasTrimmedRecords(decrypted, logStart)
                ? decrypted.first(0)
                : withoutTtlAtStart(decrypted.takeWhile(batch -> !batch.isServerOnly()));
        if (!untouched.isEmpty()) {
            return new Cut(untouched, untouched.nextOffset(), false);
        }
        long next = fromOffset;
        for (RecordBatch batch : decrypted.batches()) {
            if (!applyFilter(batch, next)) {
                next = Math.max(next, kept.getLast().nextOffset());
                break;
            }
            next = batch.nextOffset();
            if (examinedBytes >= EXAMINED_BYTES_MAX) {
                break;
            }
        }
        ByteBuffer bytes = ByteBuffer.allocate(keptBytes);
        kept.forEach(batch -> bytes.put(batch.bytes()));
        return new Cut(decrypted.withDecrypted(kept, bytes.flip()), next, true);
    }

    /**
     * Returns whether the slice is known to have no TTL headers. Without a filter or a topic TTL, such a slice can be
     * sent without decoding its records.
     */
    static boolean isKnownWithoutTtl(OffsetRanges withoutTtl, LogSlice slice) {
        return slice.isEmpty() || withoutTtl.contains(slice.batches().get(0).baseOffset(), slice.nextOffset());
    }

    /** Returns whether the log starts inside the slice's first batch. No client may receive the records before that. */
    static boolean hasTrimmedRecords(LogSlice slice, long logStart) {
        return !slice.isEmpty() && slice.batches().get(0).baseOffset() < logStart;
    }

    private LogSlice withoutTtlAtStart(LogSlice slice) {
        if (isKnownWithoutTtl(withoutTtl, slice)) {
            return slice;
        }
        int count = 0;
        while (count < slice.batches().size()
                && examinedBytes < SEARCHED_BYTES_MAX
                && isWithoutTtl(slice.batches().get(count))) {
            count++;
        }
        return slice.first(count);
    }

    private boolean isWithoutTtl(RecordBatch batch) {
        if (withoutTtl.contains(batch.baseOffset(), batch.nextOffset())) {
            return true;
        }
        if (deliveryFilter.hasTtl(batch)) {
            return false;
        }
        examinedBytes += batch.uncompressedSize();
        withoutTtl.add(batch.baseOffset(), batch.nextOffset());
        return true;
    }

    /** Adds the batch's matching records to the result. Returns false if they did not all fit. */
    private boolean applyFilter(RecordBatch batch, long fromOffset) {
        // Do not scan the first batch for TTL headers again. If that scan is needed, cut() has already done it.
        boolean isFirst = examinedBytes == 0;
        if (!deliveryFilter.hasFilterOrTopicTtl() && !isFirst && !batch.isServerOnly() && isWithoutTtl(batch)) {
            return tryKeep(batch);
        }
        if (deliveryFilter.hasExpired(batch)) {
            return true;
        }
        examinedBytes += batch.uncompressedSize();
        BatchRecords records = BatchRecords.of(deliveryFilter.topic(), partition, batch);
        long runStart = fromOffset;
        long runEnd = fromOffset;
        int runBytes = 0;
        for (OffsetRecord record : records.from(fromOffset)) {
            if (!admits(batch, record)) {
                continue;
            }
            if (record.offset() > runEnd) {
                if (!tryKeepRun(batch, records, runStart, runEnd, runBytes)) {
                    return false;
                }
                runStart = record.offset();
                runBytes = 0;
            }
            runBytes += record.encoded().remaining();
            runEnd = record.offset() + 1;
        }
        return tryKeepRun(batch, records, runStart, runEnd, runBytes);
    }

    private boolean admits(RecordBatch batch, OffsetRecord record) {
        return RecordCodec.isRecord(record.encoded())
                && deliveryFilter.admits(batch, record, partition, attempts.of(record.offset()));
    }

    private boolean tryKeepRun(RecordBatch batch, BatchRecords records, long start, long end, int bytes) {
        if (start == end) {
            return true;
        }
        Compression codec = bytes < COMPRESSED_BYTES_MIN ? Compression.NONE : batch.compression();
        boolean isUnchanged = end - start == batch.count() && !batch.isServerOnly();
        return tryKeep(isUnchanged ? batch : records.copy(batch, start, end, codec));
    }

    private boolean tryKeep(RecordBatch batch) {
        if (!kept.isEmpty() && (kept.size() >= batchesMax || batch.sizeInBytes() > bytesMax - keptBytes)) {
            return false;
        }
        kept.add(batch);
        keptBytes += batch.sizeInBytes();
        return true;
    }
}
