package io.mq.core.storage.segment;

import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Iterates over the batches of a segment file. Parses only the headers, unless the caller requests a whole batch. Not
 * thread-safe.
 */
public final class BatchScanner {

    private static final int WINDOW_BYTES = 64 << 10;

    private final Path path;
    private final DiskFile file;
    private final int end;

    /** The read buffer. Replaced by a larger buffer if a batch does not fit. */
    private ByteBuffer window;

    private int position;

    /** The file position of the first byte in the read buffer. */
    private int windowStart;

    private boolean hasBatch;

    /** Null if a corrupt header fails the scan. */
    private final SearchEnd searchEnd;

    /** The corruption that was skipped to reach the current batch, or null if nothing was skipped. */
    private CorruptFileException skipped;

    /** The header fields of the current batch. They are copied out because the read buffer is reused. */
    private int batchSize;

    private long batchBaseOffset;
    private long batchNextOffset;
    private long appendTimeMillis;
    private long latestTimeMillis;

    /** Supplies a batch boundary up to which to search for the batch behind a destroyed header. */
    @FunctionalInterface
    public interface SearchEnd {
        int find() throws IOException;
    }

    /**
     * Creates a scanner that fails on a corrupt header.
     *
     * @param position the file position of the first batch to scan
     * @param end the file position at which the last batch ends
     */
    public BatchScanner(Path path, DiskFile file, int position, int end) throws IOException {
        this(path, file, position, end, null, WINDOW_BYTES);
    }

    /**
     * Creates a scanner that skips batches with corrupt headers. Otherwise the intact batches behind them would count as
     * damaged, and a queue would deliver their keys out of order.
     */
    public static BatchScanner tolerant(Path path, DiskFile file, int position, int end, SearchEnd searchEnd)
            throws IOException {
        return new BatchScanner(path, file, position, end, searchEnd, WINDOW_BYTES);
    }

    /** Like {@link #tolerant}, but reads only as far as the next indexed batch at a time. */
    static BatchScanner forLookup(Path path, DiskFile file, int position, int end, SearchEnd searchEnd)
            throws IOException {
        return new BatchScanner(
                path, file, position, end, searchEnd, SegmentIndexes.INTERVAL_BYTES + RecordBatch.HEADER_BYTES);
    }

    private BatchScanner(Path path, DiskFile file, int position, int end, SearchEnd searchEnd, int windowBytes)
            throws IOException {
        this.searchEnd = searchEnd;
        this.path = path;
        this.file = file;
        this.end = end;
        this.position = position;
        this.windowStart = position;
        this.window =
                newWindow(Math.max(0, Math.min(windowBytes, end - position))).limit(0);
        load();
    }

    private static ByteBuffer newWindow(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private void load() throws IOException {
        skipped = null;
        int at = position;
        try {
            loadHeader();
        } catch (CorruptFileException damage) {
            if (searchEnd == null || !(tryStepOver() || trySearchAfter(at))) {
                throw damage;
            }
            skipped = damage;
        }
    }

    /**
     * Tries to skip a batch with a corrupt header, by jumping ahead by the batch's size. The header stores that size
     * twice, so this method tries both values. This precedes a search, because a payload can contain bytes that
     * look like a header.
     */
    private boolean tryStepOver() throws IOException {
        int damagedAt = position;
        int at = position - windowStart;
        if (window.limit() - at < RecordBatch.HEADER_BYTES) {
            return false;
        }
        int[] sizes = RecordBatch.statedSizes(window.slice(at, RecordBatch.HEADER_BYTES));
        for (int size : sizes) {
            if (size >= RecordBatch.HEADER_BYTES && size < end - damagedAt && tryLoadAt(damagedAt + size)) {
                return true;
            }
        }
        return false;
    }

    /** The damaged batch has at least one offset, so the next batch cannot directly follow the last intact one. */
    private boolean trySearchAfter(int damagedAt) throws IOException {
        long intactEnd = batchNextOffset;
        long limit = Math.min(Math.min(searchEnd.find(), end), file.size());
        long found = limit - damagedAt < RecordBatch.HEADER_BYTES
                ? limit
                : SegmentSalvage.findNextBatch(file::readFully, damagedAt, limit);
        long next = limit - found < RecordBatch.HEADER_BYTES ? limit : found;
        return next > damagedAt && next < end && tryLoadAt((int) next) && batchBaseOffset > intactEnd;
    }

    private boolean tryLoadAt(int candidate) throws IOException {
        position = candidate;
        fill();
        try {
            loadHeader();
            return true;
        } catch (CorruptFileException e) {
            return false;
        }
    }

    private void loadHeader() throws IOException {
        hasBatch = position < end;
        if (!hasBatch) {
            return;
        }
        if (position + RecordBatch.HEADER_BYTES > windowStart + window.limit()) {
            fill();
        }
        int at = position - windowStart;
        int available = Math.min(RecordBatch.HEADER_BYTES, window.limit() - at);
        RecordBatch header = RecordBatch.wrap(window.slice(at, available));
        batchSize = RecordBatch.frameSize(window, at);
        Optional<String> damage = header.headerDamage();
        if (damage.isPresent()) {
            throw new CorruptFileException(path, position, damage.get());
        }
        if (batchSize < 0 || batchSize > end - position) {
            throw new CorruptFileException(
                    path, position, "batch length: at most %d possible, found %d".formatted(end - position, batchSize));
        }
        batchBaseOffset = header.baseOffset();
        batchNextOffset = header.nextOffset();
        appendTimeMillis = header.appendTimeMillis();
        latestTimeMillis = header.latestTimeMillis();
    }

    private void fill() throws IOException {
        windowStart = position;
        window.clear().limit(Math.min(window.capacity(), end - position));
        file.readFully(window, position);
        window.flip();
    }

    public boolean hasBatch() {
        return hasBatch;
    }

    public int position() {
        return position;
    }

    public int batchSize() {
        return batchSize;
    }

    public long batchBaseOffset() {
        return batchBaseOffset;
    }

    public long batchNextOffset() {
        return batchNextOffset;
    }

    long appendTimeMillis() {
        return appendTimeMillis;
    }

    long latestTimeMillis() {
        return latestTimeMillis;
    }

    /** Returns the bytes of the current batch. The buffer is valid only until the scanner advances. */
    public ByteBuffer batch() throws IOException {
        if (position + batchSize > windowStart + window.limit()) {
            if (batchSize > window.capacity()) {
                window = newWindow(batchSize);
            }
            fill();
            if (window.limit() < batchSize) {
                throw new CorruptFileException(
                        path,
                        position + window.limit(),
                        "segment file ends here, expected %d bytes".formatted(position + batchSize));
            }
        }
        return window.slice(position - windowStart, batchSize);
    }

    /** Returns the intact batches, from the current one on, whose headers have already been read. */
    Optional<BatchPositions.Run> bufferedRun() {
        IntStream.Builder offsets = IntStream.builder().add(0);
        IntStream.Builder positions = IntStream.builder().add(position);
        long next = batchBaseOffset;
        int at = position - windowStart;
        while (hasBatch && at <= window.limit() - RecordBatch.HEADER_BYTES) {
            RecordBatch header = RecordBatch.wrap(window.slice(at, RecordBatch.HEADER_BYTES));
            int size = RecordBatch.frameSize(window, at);
            if (header.headerDamage().isPresent()
                    || header.baseOffset() != next
                    || header.nextOffset() - batchBaseOffset > Integer.MAX_VALUE
                    || size < 0
                    || size > end - windowStart - at) {
                break;
            }
            next = header.nextOffset();
            at += size;
            offsets.add((int) (next - batchBaseOffset));
            positions.add(windowStart + at);
        }
        return next == batchBaseOffset
                ? Optional.empty()
                : Optional.of(new BatchPositions.Run(
                        batchBaseOffset,
                        offsets.build().toArray(),
                        positions.build().toArray()));
    }

    public void advance() throws IOException {
        position += batchSize;
        load();
    }

    /** Advances to the batch that contains an offset, or to the end if all batches precede the offset. */
    void seek(long offset) throws IOException {
        while (hasBatch() && batchNextOffset <= offset) {
            advance();
        }
    }

    /** Throws if the offset lies in a corrupt batch. Call this after {@link #seek}, which skips such batches. */
    void requireNotSkipped(long offset) throws CorruptFileException {
        if (skipped != null && offset < batchBaseOffset) {
            throw skipped;
        }
    }
}
