package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Brings a log's files to what a checkpoint and the replay after it say. What was written after the checkpoint stays until
 * the replay has found there what was placed; what is left then was never acknowledged.
 *
 * <p>Confined to one thread.
 */
final class LogRecovery {

    private final LogStorage storage;
    private final Path directory;
    private final LogState checkpoint;

    /** Segments that the checkpoint did not know of, by base offset. */
    private final Set<Long> leftovers = new HashSet<>();

    /** Whether the active segment's file holds more than the checkpoint knew of. */
    private boolean hasTail;

    LogRecovery(LogStorage storage, Path directory, LogState checkpoint) {
        this.storage = storage;
        this.directory = directory;
        this.checkpoint = checkpoint;
    }

    /**
     * The segments as the checkpoint knew them.
     *
     * @throws CorruptFileException where less is there than the checkpoint had forced
     */
    LogSegment[] open() throws IOException {
        OpenFiles files = storage.files();
        List<LogSegment> segments = new ArrayList<>();
        for (Path file : storage.disk().list(directory)) {
            if (SegmentRewrite.isLeftover(file)) {
                storage.disk().delete(file);
            }
            if (!LogSegment.isLog(file)) {
                continue;
            }
            long base = NumberedFile.numberOf(file);
            if (base < checkpoint.activeBase()) {
                int size = Math.toIntExact(storage.disk().size(file));
                segments.add(LogSegment.sealed(files, directory, base, size));
            } else if (base > checkpoint.activeBase()) {
                leftovers.add(base);
                // Its indexes point to what may not come again.
                SegmentIndexes.sealed(files, directory, base).delete();
            }
        }
        LogSegment active = LogSegment.active(
                files,
                directory,
                checkpoint.activeBase(),
                checkpoint.activeBytes(),
                checkpoint.end(),
                checkpoint.maxTimeMillis());
        hasTail = requireForced(active) > active.size();
        segments.add(active);
        return segments.toArray(LogSegment[]::new);
    }

    /** Requires what the checkpoint had forced, and answers how many bytes there are. */
    private long requireForced(LogSegment active) throws IOException {
        long found = sizeOnDisk(active);
        if (found < active.size()) {
            throw new CorruptFileException(
                    active.file(),
                    found,
                    "segment file ends here, a checkpoint has forced %d bytes".formatted(active.size()));
        }
        return found;
    }

    /**
     * Gives up what the files hold beyond the replay.
     *
     * @param segments as the replay has left them
     * @param start the first offset that may be read
     * @return how many bytes were cut off
     * @throws CorruptFileException where a segment that should be there is not: one may be missing only if the log's
     *     start, which the replay has moved, lies behind it
     */
    long complete(LogSegment[] segments, long start) throws IOException {
        LogSegment oldest = segments[0];
        if (oldest.baseOffset() > start) {
            throw new CorruptFileException(
                    oldest.file(),
                    0,
                    "the oldest segment starts at offset %d, but the log at %d".formatted(oldest.baseOffset(), start));
        }
        return hasTail || !leftovers.isEmpty() ? cutBack(segments) : 0;
    }

    private long cutBack(LogSegment[] segments) throws IOException {
        long cutBytes = 0;
        for (LogSegment segment : segments) {
            if (segment.baseOffset() >= checkpoint.activeBase()) {
                cutBytes += Math.max(0, sizeOnDisk(segment) - segment.reserved());
                segment.cutBack();
                leftovers.remove(segment.baseOffset());
            }
        }
        for (long base : leftovers) {
            LogSegment leftover = LogSegment.sealed(storage.files(), directory, base, 0);
            cutBytes += sizeOnDisk(leftover);
            leftover.delete();
        }
        if (!leftovers.isEmpty()) {
            // One that came back after a power cut might pass for a segment, once the log has grown beyond its offset.
            storage.disk().forceDirectory(directory);
        }
        return cutBytes;
    }

    private long sizeOnDisk(LogSegment segment) throws IOException {
        Disk disk = storage.disk();
        return disk.exists(segment.file()) ? disk.size(segment.file()) : 0;
    }
}
