package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import io.mq.core.storage.segment.SegmentGoneException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Rewrites an unencrypted segment batch by batch, in small steps. Used by one thread, which must not be interrupted. */
public final class PlainSegmentRewrite implements Closeable {

    private final SegmentLog log;
    private final LogSegment segment;
    private final UnaryOperator<RecordBatch> transform;
    private final LogCursor cursor;
    private final SegmentRewrite output;

    private PlainSegmentRewrite(SegmentLog log, LogSegment segment, UnaryOperator<RecordBatch> transform)
            throws IOException {
        this.log = log;
        this.segment = segment;
        this.transform = transform;
        this.cursor = new LogCursor(segment.baseOffset());
        this.output = SegmentRewrite.withSameRecords(log, segment);
    }

    /** Returns the total size of a log's unencrypted segments. */
    public static long plainBytes(SegmentLog log) {
        long bytes = 0;
        for (LogSegment segment : log.segments()) {
            bytes += isPlain(log, segment) ? segment.size() : 0;
        }
        return bytes;
    }

    /** Returns whether the segment with an offset was complete at the last checkpoint, as a rewrite requires. */
    public static boolean isCheckpointed(SegmentLog log, long offset) {
        return log.isComplete(log.segmentFor(offset));
    }

    /** An unreadable segment counts as unencrypted, because that cannot be ruled out. */
    private static boolean isPlain(SegmentLog log, LogSegment segment) {
        try {
            return segment.size() > 0 && !segment.isErased() && !segment.isEncrypted();
        } catch (IOException e) {
            log.damage().report(segment, e);
            return true;
        }
    }

    /**
     * Starts rewriting the log's oldest unencrypted segment that awaits no repair.
     *
     * @param fromInclusive segments that begin before this offset are ignored
     * @param transform transforms each batch; must preserve its offsets, record count and append time
     * @return the rewrite, or empty if there is nothing to rewrite. Only segments that were already complete at the
     *     last checkpoint are considered.
     */
    public static Optional<PlainSegmentRewrite> ofOldestPlain(
            SegmentLog log, long fromInclusive, UnaryOperator<RecordBatch> transform) throws IOException {
        for (LogSegment segment : log.segments()) {
            if (segment.baseOffset() >= fromInclusive
                    && log.isComplete(segment)
                    && isPlain(log, segment)
                    && !log.damage().awaitsRepair(segment.baseOffset())) {
                return Optional.of(new PlainSegmentRewrite(log, segment, transform));
            }
        }
        return Optional.empty();
    }

    /** Returns the size of the original segment. */
    public long bytes() {
        return segment.size();
    }

    /**
     * Rewrites about {@code bytesMax} more bytes.
     *
     * @return true if the rewrite has finished, so that the {@link #output} may replace the segment
     * @throws CorruptFileException if the original segment is corrupt; that segment is left unchanged
     */
    public boolean advance(int bytesMax) throws IOException {
        LogSlice slice;
        try {
            slice = segment.read(cursor, bytesMax, ByteBuffer::allocate);
        } catch (IOException e) {
            log.damage().report(segment, e);
            throw segment.isReplaced() ? new SegmentGoneException(segment) : e;
        }
        if (slice.isEmpty()) {
            output.finishAt(cursor.nextOffset());
            return true;
        }
        for (RecordBatch batch : slice.batches()) {
            output.append(transform.apply(batch));
        }
        cursor.moveTo(slice.nextOffset(), slice, slice.sizeInBytes());
        return false;
    }

    public SegmentRewrite output() {
        return output;
    }

    @Override
    public void close() throws IOException {
        output.close();
    }
}
