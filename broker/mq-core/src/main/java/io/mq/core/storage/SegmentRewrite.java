package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Rewrites a complete segment in small steps, for example to encrypt its batches, and then replaces the old file.
 *
 * <h2>Durability</h2>
 * The segment's path always refers to a complete, fsynced file, either the old or the new. The indexes are deleted
 * before the rename, because they match only the old file.
 *
 * <p>Must be used by a single thread, which must not be interrupted. The segment stays readable throughout.
 */
public final class SegmentRewrite implements Closeable {

    private static final String SUFFIX = ".rewritten";

    private final SegmentLog log;
    private final LogSegment segment;
    private final UnaryOperator<RecordBatch> transform;
    private final Disk disk;
    private final Path path;
    private final DiskFile file;
    private final LogCursor cursor;
    private int size;

    private SegmentRewrite(SegmentLog log, LogSegment segment, UnaryOperator<RecordBatch> transform)
            throws IOException {
        this.log = log;
        this.segment = segment;
        this.transform = transform;
        this.disk = log.disk();
        this.path = log.fileBeside(segment, SUFFIX);
        disk.delete(path);
        // A rewrite that fills the disk would stall the journal, again with every retry.
        if (disk.usableBytes(path.getParent()) < 2L * segment.size()) {
            throw new IOException("rewriting %s needs %d free bytes; free some disk space"
                    .formatted(segment.file(), 2L * segment.size()));
        }
        this.file = disk.create(path);
        this.cursor = new LogCursor(segment.baseOffset());
    }

    /** Returns the total size of a log's unencrypted segments. */
    public static long plainBytes(SegmentLog log) {
        long bytes = 0;
        for (LogSegment segment : log.segments()) {
            bytes += isPlain(log, segment) ? segment.size() : 0;
        }
        return bytes;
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
     * @param transform transforms each batch; must preserve its offsets, record count and append time
     * @return the rewrite, or empty if there is nothing to rewrite. Only segments that were already complete at the
     *     last checkpoint are considered.
     */
    public static Optional<SegmentRewrite> ofOldestPlain(SegmentLog log, UnaryOperator<RecordBatch> transform)
            throws IOException {
        for (LogSegment segment : log.segments()) {
            if (log.isComplete(segment)
                    && isPlain(log, segment)
                    && !log.damage().awaitsRepair(segment.baseOffset())) {
                return Optional.of(new SegmentRewrite(log, segment, transform));
            }
        }
        return Optional.empty();
    }

    /** Returns whether a file is the temporary file of an interrupted rewrite. */
    public static boolean isLeftover(Path file) {
        return NumberedFile.hasSuffix(file, SUFFIX);
    }

    /** Returns the size of the original segment. */
    public long bytes() {
        return segment.size();
    }

    /**
     * Rewrites about {@code bytesMax} more bytes.
     *
     * @return true if the rewrite has finished, so that {@link #replaceOriginal} may be called
     * @throws CorruptFileException if the original segment is corrupt; that segment is left unchanged
     */
    public boolean advance(int bytesMax) throws IOException {
        LogSlice slice;
        try {
            slice = segment.read(cursor, bytesMax, ByteBuffer::allocate);
        } catch (IOException e) {
            log.damage().report(segment, e);
            throw e;
        }
        if (slice.isEmpty()) {
            file.force();
            verify();
            return true;
        }
        for (RecordBatch batch : slice.batches()) {
            RecordBatch written = transform.apply(batch);
            if (written.baseOffset() != batch.baseOffset() || written.nextOffset() != batch.nextOffset()) {
                throw new IllegalStateException("offset %d was lost in the rewrite".formatted(batch.baseOffset()));
            }
            file.writeFully(written.bytes(), size);
            size = Math.addExact(size, written.sizeInBytes());
        }
        cursor.moveTo(slice.nextOffset(), slice, slice.sizeInBytes());
        return false;
    }

    /** Replaces the segment's file, unless the segment has been deleted. The rewrite must have finished. */
    public void replaceOriginal() throws IOException {
        log.replace(segment, path, size);
    }

    /** Reads back and verifies the new file, because it is about to become the only copy. */
    private void verify() throws IOException {
        long next = segment.baseOffset();
        BatchScanner scanner = new BatchScanner(path, file, 0, size);
        for (; scanner.hasBatch(); scanner.advance()) {
            RecordBatch batch = RecordBatch.wrap(scanner.batch());
            if (batch.damage().isPresent() || batch.baseOffset() != next) {
                throw new CorruptFileException(
                        path,
                        scanner.position(),
                        "batch of offset %d expected in the rewritten segment".formatted(next));
            }
            next = batch.nextOffset();
        }
        if (next != cursor.nextOffset()) {
            throw new CorruptFileException(
                    path, size, "written up to offset %d instead of %d".formatted(next, cursor.nextOffset()));
        }
    }

    /** Closes the new file, and deletes it if the rewrite did not finish. */
    @Override
    public void close() throws IOException {
        file.close();
        disk.delete(path);
    }
}
