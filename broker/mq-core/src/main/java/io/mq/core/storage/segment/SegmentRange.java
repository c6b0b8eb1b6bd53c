package io.mq.core.storage.segment;

import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Consecutive batches of a segment file that have been verified for an upload.
 *
 * @param position the file position of the first batch
 * @param endOffset the offset after the last record
 * @param crc the CRC-32C of all bytes in the range
 * @param maxTimeMillis the latest append time
 * @param latestTimeMillis an upper bound of the records' timestamps
 */
public record SegmentRange(
        int position,
        int bytes,
        long firstOffset,
        long endOffset,
        int crc,
        long maxTimeMillis,
        long latestTimeMillis,
        boolean isEncrypted) {

    /**
     * Verifies the batches between two positions of an open segment file.
     *
     * @throws CorruptFileException if a batch is corrupt, or the offsets do not count up from {@code firstOffset}
     */
    public static SegmentRange scan(Path path, DiskFile file, int from, int to, long firstOffset) throws IOException {
        CRC32C crc = new CRC32C();
        long next = firstOffset;
        long maxTimeMillis = 0;
        long latestTimeMillis = 0;
        boolean isEncrypted = false;
        for (BatchScanner scanner = new BatchScanner(path, file, from, to); scanner.hasBatch(); scanner.advance()) {
            RecordBatch batch = RecordBatch.wrap(scanner.batch());
            Optional<String> damage = batch.baseOffset() == next
                    ? batch.damage()
                    : Optional.of("base offset: expected %d, found %d".formatted(next, batch.baseOffset()));
            if (damage.isPresent()) {
                throw new CorruptFileException(path, scanner.position(), damage.get());
            }
            next = batch.nextOffset();
            maxTimeMillis = Math.max(maxTimeMillis, batch.appendTimeMillis());
            latestTimeMillis = Math.max(latestTimeMillis, batch.latestTimeMillis());
            isEncrypted = batch.isEncrypted();
            crc.update(scanner.batch());
        }
        return new SegmentRange(
                from, to - from, firstOffset, next, (int) crc.getValue(), maxTimeMillis, latestTimeMillis, isEncrypted);
    }
}
