package io.mq.core.storage.repair;

import io.mq.batch.RecordBatch;
import io.mq.core.storage.segment.SegmentSalvage;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads the batches of another copy of a segment, and steps over damaged headers. It opens the copy again to go back,
 * because a temporary file would need disk space and could put plaintext on an encrypted node. Not thread-safe.
 */
final class CopyReader implements Closeable {

    private static final int BUFFER_BYTES = 64 << 10;

    /** Each hole costs about three downloads of the copy. */
    private static final int HOLES_MAX = 16;

    private final SegmentRepair.Copy content;
    private InputStream in;

    /** The position of {@link #in}. */
    private long position;

    /** The offset at which the next batch begins, unless a hole precedes it. */
    private long offset;

    private int holes;

    /** A batch of which only the header is verified, with its position in the copy. */
    record Found(RecordBatch batch, long position) {}

    CopyReader(SegmentRepair.Copy content, long baseOffset) throws IOException {
        this.content = content;
        this.offset = baseOffset;
        this.in = open();
    }

    private InputStream open() throws IOException {
        return new BufferedInputStream(content.open(), BUFFER_BYTES);
    }

    /** Returns empty at the end of the copy, and throws if the rest of it is unusable. */
    Optional<Found> next() throws IOException {
        RecordBatch header = peekHeader();
        if (!header.bytes().hasRemaining()) {
            return Optional.empty();
        }
        boolean isAfterHole = header.headerDamage().isPresent() && holes++ < HOLES_MAX;
        if (isAfterHole) {
            skipHole();
            header = peekHeader();
        }
        if (header.headerDamage().isPresent() || !isExpected(header, isAfterHole)) {
            throw new SegmentRepair.DamagedCopyException("the copy is damaged at offset " + offset);
        }
        int size = RecordBatch.frameSize(header.bytes(), 0);
        byte[] whole = in.readNBytes(size);
        if (whole.length < size) {
            throw new SegmentRepair.DamagedCopyException("the copy ends at offset " + header.baseOffset());
        }
        Found found = new Found(RecordBatch.wrap(ByteBuffer.wrap(whole)), position);
        position += size;
        offset = header.nextOffset();
        return Optional.of(found);
    }

    private boolean isExpected(RecordBatch header, boolean isAfterHole) {
        if (isAfterHole) {
            return header.baseOffset() > offset;
        }
        // In a compacted log, the first batch may also span earlier offsets.
        return header.baseOffset() == offset
                || (position == 0 && header.baseOffset() < offset && offset < header.nextOffset());
    }

    private RecordBatch peekHeader() throws IOException {
        return RecordBatch.wrap(ByteBuffer.wrap(peek(position, RecordBatch.HEADER_BYTES)));
    }

    private void skipHole() throws IOException {
        long damaged = position;
        position += in.transferTo(OutputStream.nullOutputStream());
        long size = position;
        if (size - damaged >= 2 * RecordBatch.HEADER_BYTES) {
            seek(SegmentSalvage.findNextBatch(
                    (target, from) -> target.put(peek(from, target.remaining())), damaged, size));
        }
    }

    private byte[] peek(long from, int length) throws IOException {
        seek(from);
        in.mark(length);
        byte[] bytes = in.readNBytes(length);
        in.reset();
        return bytes;
    }

    private void seek(long to) throws IOException {
        if (to < position) {
            in.close();
            in = open();
            position = 0;
        }
        in.skipNBytes(to - position);
        position = to;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
