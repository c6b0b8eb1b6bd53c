package io.mq.core.storage;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * Frees the space of segments whose deletion is committed, on a replica that has not applied it. The files stay,
 * because the replica's checkpoint refers to them.
 */
public final class SegmentErasure {

    private SegmentErasure() {}

    /**
     * Erases the segments that end at or before an offset. Neither a command nor a checkpoint may run meanwhile.
     *
     * @return whether anything was erased
     */
    public static boolean eraseBefore(SegmentLog log, long offset, Predicate<Path> isExempt) throws IOException {
        LogSegment[] segments = log.segments();
        boolean isErased = false;
        for (int i = 0; i < segments.length; i++) {
            LogSegment segment = segments[i];
            Path file = segment.file();
            long end = i + 1 < segments.length
                    ? segments[i + 1].baseOffset()
                    : log.state().end();
            if (end <= offset
                    && !isExempt.test(file)
                    && log.disk().exists(file)
                    && log.disk().size(file) > 0) {
                log.change(segment, () -> erase(log, segment));
                isErased = true;
            }
        }
        return isErased;
    }

    private static void erase(SegmentLog log, LogSegment segment) throws IOException {
        Disk disk = log.disk();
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
