package io.mq.core.storage;

import io.mq.core.storage.directory.Watermark;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The offset below which each key occurs once in this replica's files of a log. It is local, like the files, and is
 * stored as a {@link Watermark} beside them. A directory that is filled from a snapshot therefore has none.
 *
 * <h2>Durability</h2>
 * Losing an increase only repeats work. A decrease is fsynced before the records that cause it are stored.
 *
 * <p>Thread-safe.
 */
final class CleanPoint {

    static final String SUFFIX = ".cleanpoint";

    private final SegmentLog log;
    private final Path directory;

    private volatile long offset;

    /** The number of decreases. Each one outdates the passes that began before it. Guarded by {@code this}. */
    private long epoch;

    CleanPoint(SegmentLog log, Path directory, long offset) {
        this.log = log;
        this.directory = directory;
        this.offset = offset;
    }

    long offset() {
        return offset;
    }

    synchronized CleaningPass beginPass() {
        return new CleaningPass(log, this, epoch);
    }

    synchronized boolean isCurrent(long passEpoch) {
        return passEpoch == epoch;
    }

    /** Returns false if the pass is outdated, or the log has been deleted. */
    synchronized boolean tryAdvance(long passEpoch, long newOffset) throws IOException {
        return passEpoch == epoch
                && log.unlessDeleted(() -> {
                    stored().advanceTo(newOffset);
                    offset = Math.max(offset, newOffset);
                });
    }

    /** Call this before storing batches from another replica, which may have removed fewer records. */
    synchronized void lowerTo(long newOffset) throws IOException {
        epoch++;
        offset = Math.min(offset, newOffset);
        if (log.unlessDeleted(stored()::clear)) {
            log.disk().forceDirectory(directory);
            log.unlessDeleted(() -> stored().advanceTo(offset));
        }
    }

    private Watermark stored() {
        return new Watermark(log.disk(), directory, SUFFIX);
    }
}
