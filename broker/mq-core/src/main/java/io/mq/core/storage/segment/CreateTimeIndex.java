package io.mq.core.storage.segment;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A segment's index by the timestamps of its records. Producers choose these, so they are in no order. Each entry of
 * the {@link SparseIndex} therefore states that no batch before an offset (the value) has a later time than the key.
 * The last entry covers the whole segment, so that a lookup can skip it.
 *
 * <p>The entries are few, and stay in memory until the segment is complete. A segment that was active during a restart
 * gets its index from the first lookup after that. One thread adds entries, and any thread may search.
 */
final class CreateTimeIndex {

    private static final String SUFFIX = ".createindex";

    /** Roughly the most that a lookup scans. It gives 64 entries for a segment of the default size. */
    private static final int INTERVAL_BYTES = 1 << 20;

    private final OpenFiles files;
    private final Path file;
    private final SparseIndex entries;

    /** Whether the segment's first batch has been added. Without it, no entry can be made. */
    private boolean hasFirstBatch;

    private long latestTimeMillis = Long.MIN_VALUE;
    private long endOffset;
    private int lastPosition;

    /** @param isComplete false if the segment is active, so that a file can only be from a roll that a crash undid */
    CreateTimeIndex(OpenFiles files, Path directory, SegmentVersion version, boolean isComplete) {
        this.files = files;
        this.file = version.fileIn(directory, SUFFIX);
        this.entries = new SparseIndex(files, file, isComplete ? Long.MAX_VALUE : Long.MIN_VALUE);
    }

    /** Records the next batch. */
    void add(int position, long nextOffset, long batchLatestTimeMillis) {
        hasFirstBatch |= position == 0;
        if (hasFirstBatch && position - lastPosition >= INTERVAL_BYTES) {
            lastPosition = position;
            entries.add(latestTimeMillis, endOffset);
        }
        latestTimeMillis = Math.max(latestTimeMillis, batchLatestTimeMillis);
        endOffset = nextOffset;
    }

    /** Writes the index. Call this after the segment's last batch. */
    void complete() throws IOException {
        if (hasFirstBatch) {
            entries.add(latestTimeMillis, endOffset);
            entries.flush();
        } else {
            entries.truncateStaleEntries();
        }
    }

    /** Returns an offset before which all records are older than {@code timeMillis}, or 0. */
    long offsetBefore(long timeMillis) {
        return timeMillis == Long.MIN_VALUE ? 0 : entries.floor(timeMillis - 1, 0);
    }

    boolean isMissing() throws IOException {
        return entries.isMissing() || files.disk().size(file) == 0;
    }

    void delete() throws IOException {
        entries.delete();
    }
}
