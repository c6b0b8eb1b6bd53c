package io.mq.core.storage.segment;

import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads whole batches from a segment's file, and verifies them. */
final class SegmentBatches {

    /** How much is read without knowing whether the batches fit. */
    private static final int READ_AHEAD_BYTES = 64 << 10;

    private SegmentBatches() {}

    /** Fills a buffer, but stops early at a batch that does not fit, whose bytes the next read would fetch again. */
    static void readWhileBatchesFit(DiskFile source, int from, ByteBuffer bytes) throws IOException {
        int length = bytes.limit();
        int nextBatch = 0;
        do {
            int wanted = Math.max(bytes.position() + READ_AHEAD_BYTES, nextBatch + RecordBatch.HEADER_BYTES);
            source.readFully(bytes.limit(Math.min(length, wanted)), (long) from + bytes.position());
            while (nextBatch + RecordBatch.HEADER_BYTES <= bytes.position()) {
                int batchBytes = RecordBatch.frameSize(bytes, nextBatch);
                if (batchBytes < 0 || batchBytes > length - nextBatch) {
                    return;
                }
                nextBatch += batchBytes;
            }
        } while (!bytes.hasRemaining() && bytes.position() < length);
    }

    /**
     * Verifies the consecutive batches in a buffer, and returns those before the first that is corrupt or incomplete.
     *
     * @throws CorruptFileException if that is the first batch
     */
    static List<RecordBatch> checkAll(Path file, ByteBuffer bytes, int position, long wantedOffset)
            throws CorruptFileException {
        List<RecordBatch> batches = new ArrayList<>();
        long expected = wantedOffset;
        for (int at = 0; at < bytes.limit(); ) {
            int rest = bytes.limit() - at;
            int length = RecordBatch.frameSize(bytes, at);
            if (at > 0 && (rest < RecordBatch.HEADER_BYTES || length > rest)) {
                break;
            }
            // If the length is invalid, pass all remaining bytes to check(), which then reports the corruption.
            int bounded = length < 0 || length > rest ? rest : length;
            try {
                batches.add(check(file, bytes.slice(at, bounded), position + at, expected));
            } catch (CorruptFileException e) {
                if (batches.isEmpty()) {
                    throw e;
                }
                // Return the intact batches. The next read starts at the corrupt batch and reports it.
                break;
            }
            expected = batches.getLast().nextOffset();
            at += bounded;
        }
        return batches;
    }

    /** Verifies that a batch is intact and contains {@code wantedOffset}. */
    static RecordBatch check(Path file, ByteBuffer bytes, int position, long wantedOffset) throws CorruptFileException {
        RecordBatch batch = RecordBatch.wrap(bytes);
        Optional<String> damage = batch.damage();
        if (damage.isPresent()) {
            throw new CorruptFileException(file, position, damage.get());
        }
        if (wantedOffset < batch.baseOffset() || wantedOffset >= batch.nextOffset()) {
            throw new CorruptFileException(
                    file,
                    position,
                    "batch with offset %d expected, found offsets %d to %d"
                            .formatted(wantedOffset, batch.baseOffset(), batch.nextOffset() - 1));
        }
        return batch;
    }
}
