package io.mq.core.storage;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Gives a segment a file of the right length again, so that appends stay durable and the node can restart. */
final class SegmentRescue {

    static final String SUFFIX = ".rescued";

    private static final int BUFFER_BYTES = 64 << 10;

    private SegmentRescue() {}

    /** Recreates a deleted file, and pads a truncated one with zeros if recovery depends on its length. */
    static void run(SegmentLog log, LogSegment segment) throws IOException {
        segment.withoutAppends(() -> {
            int size = segment.size();
            if (!log.disk().exists(segment.file())) {
                recreate(log, segment);
            }
            if (log.isComplete(segment)) {
                // An operator may have put the file back.
                log.change(segment, () -> {
                    log.storage().files().forget(segment.file());
                    segment.resize(Math.max(size, Math.toIntExact(log.disk().size(segment.file()))));
                });
            } else if (log.disk().size(segment.file()) < size) {
                log.change(segment, () -> segment.overwrite(ByteBuffer.allocate(1), size - 1));
                segment.forceFile();
            }
        });
    }

    private static void recreate(SegmentLog log, LogSegment segment) throws IOException {
        Disk disk = log.disk();
        Path temporary = log.fileBeside(segment, SUFFIX);
        log.change(segment, () -> disk.createDirectories(temporary.getParent()));
        try {
            try (DiskFile target = disk.create(temporary)) {
                copyIfOpen(log.storage().files(), segment.file(), target);
                target.force();
            }
            log.change(segment, () -> {
                disk.rename(temporary, segment.file());
                log.storage().files().forget(segment.file());
            });
            disk.forceDirectory(temporary.getParent());
        } finally {
            disk.delete(temporary);
        }
    }

    /** A deleted file keeps its content while it is open. */
    private static void copyIfOpen(OpenFiles files, Path deleted, DiskFile target) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (OpenFiles.Lease lease = files.acquire(deleted)) {
            for (long at = 0; lease.file().readFully(buffer.clear(), at) > 0; at += buffer.limit()) {
                target.writeFully(buffer.flip(), at);
            }
        } catch (NoSuchFileException e) {
            // The content must come from another copy.
        }
    }
}
