package io.mq.core.delivery;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.message.PartitionId;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.OffsetRanges;
import io.mq.core.storage.SegmentLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes out of stored batches what a sieve does not admit. The records of a batch have consecutive offsets, so each run
 * of admitted ones becomes a batch of its own. A batch that loses nothing stays as it is stored.
 *
 * <p>Without a filter or a time to live of the topic, a batch is not read where its log knows that none of its records expires.
 *
 * <p>For one slice and one thread.
 */
public final class BatchCutter {

    /** How many bytes of records are looked into before others get the thread; a larger batch is looked into whole. */
    static final int EXAMINED_BYTES_MAX = 256 << 10;

    /** The same for a search for times to live, which decodes no other records. */
    private static final int SEARCHED_BYTES_MAX = 4 << 20;

    /** Compressing a shorter run again costs more than it saves. */
    private static final int COMPRESSED_BYTES_MIN = 4 << 10;

    private final Sieve sieve;
    private final PartitionId partition;
    private final OffsetRanges withoutTtl;
    private final DeliveryAttempts attempts;
    private final int bytesMax;
    private final int batchesMax;

    private final List<RecordBatch> kept = new ArrayList<>();
    private int keptBytes;
    private long examinedBytes;

    /**
     * @param slice what is left, perhaps nothing
     * @param nextOffset where to go on once all of that is sent
     * @param isSifted false where the batches were passed on unread
     */
    public record Cut(LogSlice slice, long nextOffset, boolean isSifted) {}

    /** @param bytesMax the result ends before this is exceeded; one batch always fits */
    public BatchCutter(
            Sieve sieve,
            PartitionId partition,
            SegmentLog log,
            DeliveryAttempts attempts,
            int bytesMax,
            int batchesMax) {
        this.sieve = sieve;
        this.partition = partition;
        this.withoutTtl = log.withoutTtl();
        this.attempts = attempts;
        this.bytesMax = bytesMax;
        this.batchesMax = batchesMax;
    }

    /** @param opened not empty */
    public Cut cut(LogSlice opened, long fromOffset) {
        LogSlice untouched = sieve.isFine() ? opened.first(0) : withoutTtlAtStart(opened);
        if (!untouched.isEmpty()) {
            return new Cut(untouched, untouched.nextOffset(), false);
        }
        long next = fromOffset;
        for (RecordBatch batch : opened.batches()) {
            if (!sift(batch, next)) {
                next = Math.max(next, kept.get(kept.size() - 1).nextOffset());
                break;
            }
            next = batch.nextOffset();
            if (examinedBytes >= EXAMINED_BYTES_MAX) {
                break;
            }
        }
        ByteBuffer bytes = ByteBuffer.allocate(keptBytes);
        kept.forEach(batch -> bytes.put(batch.bytes()));
        return new Cut(opened.opened(kept, bytes.flip()), next, true);
    }

    /** Whether a slice can be passed on without reading any of its records, unless the sieve is fine. */
    static boolean isKnownWithoutTtl(OffsetRanges withoutTtl, LogSlice slice) {
        return slice.isEmpty() || withoutTtl.contains(slice.batches().get(0).baseOffset(), slice.nextOffset());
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
        if (sieve.hasTtl(batch)) {
            return false;
        }
        examinedBytes += batch.uncompressedSize();
        withoutTtl.add(batch.baseOffset(), batch.nextOffset());
        return true;
    }

    /** @return false where there was no room for all that is admitted */
    private boolean sift(RecordBatch batch, long fromOffset) {
        // The first batch has been searched already.
        boolean isFirst = examinedBytes == 0;
        if (!sieve.isFine() && !isFirst && isWithoutTtl(batch)) {
            return tryKeep(batch);
        }
        if (sieve.hasExpired(batch)) {
            return true;
        }
        examinedBytes += batch.uncompressedSize();
        List<ByteBuffer> records = BatchRecords.asStored(sieve.topic(), partition, batch);
        int first = (int) (fromOffset - batch.baseOffset());
        for (int at = first; at <= records.size(); at++) {
            if (at == records.size() || !admits(batch, records, at)) {
                if (at > first && !tryKeep(part(batch, first, records.subList(first, at)))) {
                    return false;
                }
                first = at + 1;
            }
        }
        return true;
    }

    private boolean admits(RecordBatch batch, List<ByteBuffer> records, int number) {
        ByteBuffer record = records.get(number);
        return RecordCodec.isRecord(record)
                && sieve.admits(
                        batch, RecordCodec.withBoundedHeaders(record), attempts.of(batch.baseOffset() + number));
    }

    private boolean tryKeep(RecordBatch batch) {
        if (!kept.isEmpty() && (kept.size() >= batchesMax || batch.sizeInBytes() > bytesMax - keptBytes)) {
            return false;
        }
        kept.add(batch);
        keptBytes += batch.sizeInBytes();
        return true;
    }

    private static RecordBatch part(RecordBatch whole, int first, List<ByteBuffer> run) {
        if (run.size() == whole.count()) {
            return whole;
        }
        boolean isShort = run.stream().mapToInt(ByteBuffer::remaining).sum() < COMPRESSED_BYTES_MIN;
        return BatchBuilder.partOf(whole, first, run, isShort ? Compression.NONE : whole.compression());
    }
}
