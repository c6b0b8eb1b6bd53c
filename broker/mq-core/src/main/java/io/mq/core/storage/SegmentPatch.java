package io.mq.core.storage;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Overwrites a segment's damaged batches with those of a copy. The copy may be shorter, damaged elsewhere, or encrypted
 * differently. Used once, by one thread.
 *
 * <h2>Durability</h2>
 * A batch has the same size in every copy of the same form, so a patch touches no sound batch. A crash can therefore
 * only leave a batch as damaged as it was.
 */
final class SegmentPatch {

    private final SegmentLog log;
    private final LogSegment segment;
    private final BatchEncryption encryption;
    private final InputStream copy;

    /** The offset of the copy's next batch. */
    private long offset;

    private boolean hasWritten;

    SegmentPatch(SegmentLog log, LogSegment segment, BatchEncryption encryption, InputStream copy) {
        this.log = log;
        this.segment = segment;
        this.encryption = encryption;
        this.copy = copy;
        this.offset = segment.baseOffset();
    }

    boolean hasWritten() {
        return hasWritten;
    }

    /** Repairs as much as the copy allows. The caller must fsync the segment. */
    void apply(List<DamagedRange> ranges) throws IOException {
        for (DamagedRange range : ranges) {
            int position = range.position();
            while (offset < range.toExclusive()) {
                Optional<RecordBatch> next = read();
                if (next.isEmpty()) {
                    return;
                }
                RecordBatch batch = next.get();
                if (offset <= range.from()) {
                    continue;
                }
                if (batch.baseOffset() < range.from() || offset > range.toExclusive()) {
                    throw differs(batch);
                }
                int at = position;
                log.storage().damaged().whileOpen(() -> write(batch, at));
                position += localSize(batch);
            }
        }
    }

    /** Returns the copy's next batch, of which only the header is verified, or empty at the end of the copy. */
    private Optional<RecordBatch> read() throws IOException {
        byte[] start = copy.readNBytes(RecordBatch.HEADER_BYTES);
        if (start.length == 0) {
            return Optional.empty();
        }
        RecordBatch header = RecordBatch.wrap(ByteBuffer.wrap(start));
        if (header.headerDamage().isPresent() || header.baseOffset() != offset) {
            throw new DamagedSegment.DamagedCopyException("the copy is damaged at offset " + offset);
        }
        byte[] whole = Arrays.copyOf(start, RecordBatch.frameSize(header.bytes(), 0));
        if (copy.readNBytes(whole, start.length, whole.length - start.length) < whole.length - start.length) {
            throw new DamagedSegment.DamagedCopyException("the copy ends at offset " + offset);
        }
        offset = header.nextOffset();
        return Optional.of(RecordBatch.wrap(ByteBuffer.wrap(whole)));
    }

    private int localSize(RecordBatch batch) throws IOException {
        return EncryptedBatch.decryptedSize(batch) + (segment.isEncrypted() ? EncryptedBatch.OVERHEAD_BYTES : 0);
    }

    private void write(RecordBatch batch, int position) throws IOException {
        boolean isEncrypted = determineForm(batch);
        int end = Math.addExact(position, localSize(batch));
        RecordBatch local = readLocal(position, end);
        boolean hasHeader = local.headerDamage().isEmpty() && local.baseOffset() == batch.baseOffset();
        if (hasHeader && isSound(local)) {
            return;
        }
        // A batch that only fails authentication may come from another log, so its header proves nothing.
        boolean isContradicted = hasHeader
                && local.damage().isPresent()
                && (local.appendTimeMillis() != batch.appendTimeMillis()
                        || RecordBatch.frameSize(local.bytes(), 0) != end - position);
        if (isContradicted || (end > segment.size() && !log.isComplete(segment))) {
            throw differs(batch);
        }
        if (isSound(batch)) {
            ByteBuffer bytes = encryption.convert(batch, isEncrypted).bytes();
            log.change(segment, () -> segment.overwrite(bytes, position));
            hasWritten = true;
        } else if (!hasHeader && batch.isEncrypted() == isEncrypted) {
            // The header alone lets readers step over this batch to the repaired ones that follow.
            log.change(segment, () -> segment.overwrite(batch.bytes().slice(0, RecordBatch.HEADER_BYTES), position));
            hasWritten = true;
        }
    }

    /** Returns whether the segment is encrypted. A segment without any intact batch takes the form of the copy. */
    private boolean determineForm(RecordBatch batch) throws IOException {
        try {
            return segment.isEncrypted();
        } catch (CorruptFileException e) {
            AtomicBoolean isEncrypted = new AtomicBoolean(batch.isEncrypted());
            SegmentSalvage.scan(
                    log.disk(),
                    segment.file(),
                    log.endOf(segment),
                    (intact, at) -> isEncrypted.set(intact.isEncrypted()));
            if (log.isComplete(segment) && log.disk().size(segment.file()) == 0) {
                // The indexes may belong to the other form.
                segment.discardIndexes();
            }
            segment.setEncrypted(isEncrypted.get());
            return isEncrypted.get();
        }
    }

    private RecordBatch readLocal(int position, int end) {
        ByteBuffer bytes = ByteBuffer.allocate(end - position);
        try (OpenFiles.Lease lease = log.storage().files().acquire(segment.file())) {
            lease.file().readFully(bytes, position);
        } catch (IOException e) {
            // A write may make the drive replace an unreadable sector.
        }
        return RecordBatch.wrap(bytes.flip());
    }

    private boolean isSound(RecordBatch batch) {
        return batch.damage().isEmpty() && encryption.isAuthentic(batch);
    }

    private static IOException differs(RecordBatch batch) {
        return new IOException("the copy has other messages at offset " + batch.baseOffset());
    }
}
