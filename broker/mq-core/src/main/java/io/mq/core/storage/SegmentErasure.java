package io.mq.core.storage;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.task.Action;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * Frees the space of segments whose deletion or upload is committed, on a replica that has not applied it. The files
 * stay, because the replica's checkpoint refers to them.
 */
public final class SegmentErasure {

    private static final Logger LOG = System.getLogger(SegmentErasure.class.getName());

    private SegmentErasure() {}

    /**
     * Erases the segments that end at or before an offset, and exempts them from repair. A failure does not stop the
     * others. Neither a command nor a checkpoint may run meanwhile.
     *
     * @return the size of the erased segments
     */
    public static long eraseBefore(SegmentLog log, long offset, Predicate<Path> isExempt) {
        LogSegment[] segments = log.segments();
        long bytes = 0;
        for (int i = 0; i < segments.length; i++) {
            LogSegment segment = segments[i];
            long end = i + 1 < segments.length
                    ? segments[i + 1].baseOffset()
                    : log.state().end();
            // An empty active segment can still receive messages that are retained.
            if (end > offset || end == segment.baseOffset() || segment.isErased() || isExempt.test(segment.file())) {
                continue;
            }
            try {
                log.change(segment, () -> {
                    erase(log, segment);
                    segment.markErased();
                });
                bytes += segment.size();
            } catch (IOException e) {
                LOG.log(Level.WARNING, "Could not erase the deleted messages in {0}: {1}", segment.file(), e);
            }
        }
        return bytes;
    }

    /** Returns whether a log has a copy of a tiered segment that takes space, and to which no replay writes. */
    public static boolean hasErasableCopy(SegmentLog log, TieredSegment row) {
        LogSegment copy = log.segmentFor(row.baseOffset());
        return !row.isSkipped()
                && copy.baseOffset() == row.baseOffset()
                && log.endOf(copy) <= row.endOffset()
                && log.isComplete(copy)
                && copy.size() > 0;
    }

    /** Erases an {@linkplain #hasErasableCopy erasable} copy. The caller must have verified the object. */
    public static void eraseCopy(SegmentLog log, TieredSegment row) throws IOException {
        LogSegment copy = log.segmentFor(row.baseOffset());
        if (copy.baseOffset() != row.baseOffset()) {
            // A checkpoint has deleted it during the verification.
            return;
        }
        Action erasure = () -> {
            erase(log, copy);
            copy.markErased();
            copy.resize(0);
        };
        log.storage().damaged().whileOpen(() -> log.change(copy, erasure));
        log.tier().findRow(row.baseOffset()).ifPresent(log.tier()::evict);
    }

    private static void erase(SegmentLog log, LogSegment segment) throws IOException {
        Disk disk = log.disk();
        if (!disk.exists(segment.file()) || disk.size(segment.file()) == 0) {
            return;
        }
        if (log.isComplete(segment)) {
            try (DiskFile file = disk.open(segment.file())) {
                file.truncate(0);
                file.force();
            }
            return;
        }
        // Recovery refuses an active segment that is too short, so a sparse file of the same length replaces it.
        Path sparse = log.fileBeside(segment, SegmentRescue.SUFFIX);
        try {
            try (DiskFile file = disk.create(sparse)) {
                file.writeFully(ByteBuffer.allocate(1), disk.size(segment.file()) - 1);
                file.force();
            }
            disk.rename(sparse, segment.file());
            log.storage().files().forget(segment.file());
            disk.forceDirectory(sparse.getParent());
        } finally {
            disk.delete(sparse);
        }
    }
}
