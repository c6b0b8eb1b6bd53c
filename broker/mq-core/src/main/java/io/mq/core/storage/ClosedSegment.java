package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import io.mq.core.memory.ReadPool;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import io.mq.core.storage.segment.SegmentGoneException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A segment that was complete at the last checkpoint, as compaction sees it. Thread-safe. */
public final class ClosedSegment {

    private static final int READ_BYTES = 1 << 20;

    private final SegmentLog log;
    private final LogSegment segment;
    private final long endOffset;

    /** Receives verified batches in their stored form, which may be encrypted. It may keep them. */
    @FunctionalInterface
    public interface BatchVisitor {
        /** Returns false to end the scan. */
        boolean visit(RecordBatch stored) throws IOException;
    }

    ClosedSegment(SegmentLog log, LogSegment segment, long endOffset) {
        this.log = log;
        this.segment = segment;
        this.endOffset = endOffset;
    }

    LogSegment segment() {
        return segment;
    }

    public long baseOffset() {
        return segment.baseOffset();
    }

    /** Returns the offset after the last batch. The next segment starts later if offsets have been declared lost. */
    public long endOffset() {
        return endOffset;
    }

    public int bytes() {
        return segment.size();
    }

    /** Returns whether the segment cannot be read whole until it is repaired or a Raft snapshot replaces it. */
    public boolean awaitsRepair() {
        return segment.isErased() || log.storage().damaged().find(segment).isPresent();
    }

    public boolean isEncrypted() throws IOException {
        return reportingDamage(segment::isEncrypted);
    }

    /** Returns the latest append time. The first call for a segment reads its batch headers. */
    public long maxTimeMillis() throws IOException {
        return reportingDamage(segment::maxTimeMillis);
    }

    /**
     * Visits the batches from the one that contains an offset on. Holds 1 MiB or one larger batch at a time.
     *
     * @throws IOException if the segment has been deleted or replaced, or is damaged, which is reported for a repair
     */
    public void scan(long fromOffset, BatchVisitor visitor) throws IOException {
        LogCursor cursor = new LogCursor(Math.max(fromOffset, baseOffset()));
        while (cursor.nextOffset() < endOffset) {
            LogSlice slice = reportingDamage(() -> read(cursor));
            ReadPool.admit(slice.largestUncompressedSize());
            for (RecordBatch batch : slice.batches()) {
                if (!visitor.visit(batch)) {
                    return;
                }
            }
            cursor.moveTo(slice.nextOffset(), slice, slice.sizeInBytes());
        }
    }

    private LogSlice read(LogCursor cursor) throws IOException {
        LogSlice slice = segment.read(cursor, READ_BYTES, ByteBuffer::allocate);
        if (slice.isEmpty()) {
            throw SegmentLog.notFound(segment, cursor.nextOffset());
        }
        return slice;
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    private <T> T reportingDamage(Read<T> read) throws IOException {
        requireCurrent();
        try {
            return read.run();
        } catch (IOException e) {
            log.damage().report(segment, e);
            requireCurrent();
            throw e;
        }
    }

    private void requireCurrent() throws SegmentGoneException {
        if (!log.isCurrent(segment)) {
            throw new SegmentGoneException(segment);
        }
    }
}
