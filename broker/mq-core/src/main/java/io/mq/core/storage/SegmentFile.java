package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A segment file that is copied to another node as part of a snapshot.
 *
 * @param bytes the length that the checkpoint covers; the file may have grown since
 */
public record SegmentFile(Path file, long bytes) {

    /**
     * Lists the segment files that another node needs to open a log at a checkpoint. Index files are left out, because
     * they can be rebuilt.
     *
     * @param directory the partition's directory
     */
    public static List<SegmentFile> of(Disk disk, Path directory, LogState checkpoint) throws IOException {
        List<SegmentFile> files = new ArrayList<>();
        for (SegmentVersion segment : SegmentVersion.current(disk.list(directory))) {
            if (segment.baseOffset() > checkpoint.activeBase()) {
                continue;
            }
            if (segment.baseOffset() <= checkpoint.start()) {
                // All earlier segments end before the log start offset, so they are not needed.
                files.clear();
            }
            if (segment.baseOffset() < checkpoint.activeBase()) {
                files.add(new SegmentFile(segment.logIn(directory), disk.size(segment.logIn(directory))));
            }
        }
        if (checkpoint.activeBytes() > 0) {
            files.add(
                    new SegmentFile(LogSegment.logFile(directory, checkpoint.activeBase()), checkpoint.activeBytes()));
        }
        return files;
    }

    /**
     * Verifies every batch of a copied segment, and returns the offset after the last one.
     *
     * @throws CorruptFileException at the first corrupt batch
     */
    public static long verify(Disk disk, Path file) throws IOException {
        LogCursor next = new LogCursor(NumberedFile.numberOf(file));
        LogInspection.verify(disk, file, next);
        return next.nextOffset();
    }
}
