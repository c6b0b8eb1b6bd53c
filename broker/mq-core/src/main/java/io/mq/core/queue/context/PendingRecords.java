package io.mq.core.queue.context;

import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.read.ReadResult;
import java.util.List;

/** The records that are predicted to continue a partition's log, without a gap. See {@link PendingAppends}. */
public final class PendingRecords {

    public static final PendingRecords NONE = new PendingRecords(List.of());

    private final List<PendingBatch> batches;

    PendingRecords(List<PendingBatch> batches) {
        this.batches = batches;
    }

    /** Returns the offset after the last record, or 0 if there is none. */
    long end() {
        return batches.isEmpty() ? 0 : batches.getLast().end();
    }

    public boolean contains(long offset) {
        return offset < end() && offset >= batches.get(0).baseOffset;
    }

    /** Reads a record that this object {@link #contains}. */
    public ReadResult<Stored> read(long offset) {
        return batches.stream()
                .filter(batch -> offset < batch.end())
                .findFirst()
                .orElseThrow()
                .read(offset);
    }

    List<Long> fingerprints(long fromInclusive, long toExclusive) {
        return batches.stream()
                .filter(batch -> batch.end() > fromInclusive && batch.baseOffset < toExclusive)
                .map(PendingBatch::fingerprint)
                .toList();
    }

    public boolean areAppendedAsPredicted() {
        return batches.stream().allMatch(PendingBatch::isAppendedAsPredicted);
    }
}
