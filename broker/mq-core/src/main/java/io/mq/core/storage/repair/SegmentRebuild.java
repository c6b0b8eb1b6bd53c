package io.mq.core.storage.repair;

import io.mq.batch.RecordBatch;
import io.mq.batch.SparseBatchBuilder;
import io.mq.core.storage.DamagedRange;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.repair.SegmentRepair.DamagedCopyException;
import io.mq.core.storage.repair.SegmentRepair.OtherVersion;
import io.mq.core.storage.segment.BatchEncryption;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Writes a new version of a damaged segment of a compacted log, from its sound batches and those of another replica.
 * That replica has other files, whose batches span other offsets, so a {@link SegmentPatch} cannot use them. Used once,
 * by one thread.
 */
final class SegmentRebuild {

    private static final int READ_BYTES = 1 << 20;

    private final SegmentLog log;
    private final LogSegment segment;
    private final BatchEncryption encryption;
    private final boolean isEncrypted;
    private final long endOffset;

    /** The end of what has been written. The first batch also spans the offsets before the log's start. */
    private long written;

    /** The first offset that is still needed. */
    private long wanted;

    SegmentRebuild(SegmentLog log, LogSegment segment, BatchEncryption encryption, boolean isEncrypted) {
        this.log = log;
        this.segment = segment;
        this.encryption = encryption;
        this.isEncrypted = isEncrypted;
        this.endOffset = log.tier().endBeforeGap(segment.baseOffset(), log.endOf(segment));
        this.written = segment.baseOffset();
        this.wanted = Math.max(written, log.start());
    }

    /** Returns the finished file, which the caller must close. */
    SegmentRewrite run(List<DamagedRange> ranges, OtherVersion other) throws IOException {
        SegmentRewrite output = SegmentRewrite.cleaned(log, List.of(segment), endOffset, isEncrypted, () -> {
            // The other replica may have records that this one had already removed.
            log.storage().damaged().whileOpen(() -> log.lowerCleanPoint(segment.baseOffset()));
            return true;
        });
        try {
            for (DamagedRange range : ranges) {
                copyLocal(Math.min(range.from(), endOffset), output);
                copyOther(Math.min(range.toExclusive(), endOffset), other, output);
            }
            copyLocal(endOffset, output);
            output.finish();
            return output;
        } catch (IOException | RuntimeException e) {
            output.close();
            throw e;
        }
    }

    private void copyLocal(long limit, SegmentRewrite output) throws IOException {
        while (wanted < limit) {
            LogSlice slice = segment.read(new LogCursor(wanted), READ_BYTES, ByteBuffer::allocate);
            if (slice.isEmpty()) {
                throw SegmentLog.notFound(segment, wanted);
            }
            for (RecordBatch batch : slice.batches()) {
                if (wanted < limit) {
                    append(batch, limit, output);
                }
            }
        }
    }

    private void copyOther(long limit, OtherVersion other, SegmentRewrite output) throws IOException {
        while (wanted < limit) {
            long from = wanted;
            try (CopyReader reader = new CopyReader(() -> other.openAt(from), from)) {
                while (wanted < limit) {
                    Optional<CopyReader.Found> next = reader.next();
                    if (next.isEmpty()) {
                        break;
                    }
                    RecordBatch batch = next.get().batch();
                    if (batch.baseOffset() > wanted || batch.damage().isPresent() || !encryption.isAuthentic(batch)) {
                        throw new DamagedCopyException("the copy is damaged at offset " + wanted);
                    }
                    append(batch, limit, output);
                }
            }
            if (wanted == from) {
                throw new DamagedCopyException("the copy ends at offset " + wanted);
            }
        }
    }

    private void append(RecordBatch batch, long limit, SegmentRewrite output) throws IOException {
        long end = Math.min(limit, batch.nextOffset());
        RecordBatch fitted = batch;
        if (batch.baseOffset() != written || batch.nextOffset() != end) {
            RecordBatch plain = encryption.convert(batch, false);
            fitted = SparseBatchBuilder.partOf(plain, plain.recordsWithOffsets(), written, end, plain.compression());
        }
        output.append(encryption.convert(fitted, isEncrypted));
        written = end;
        wanted = end;
    }
}
