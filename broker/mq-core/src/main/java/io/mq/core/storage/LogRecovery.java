package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Recovers a log's files at startup, so that they match the checkpoint plus the replayed journal.
 *
 * <p>Segment data written after the checkpoint is not truncated right away, because the replay may need it: for a large
 * batch, the journal holds only the header. After the replay, any data beyond the last replayed batch is truncated.
 * That data was never acknowledged.
 *
 * <p>Not thread-safe.
 */
final class LogRecovery {

    private final LogStorage storage;
    private final Path directory;
    private final LogState checkpoint;

    /** The base offsets of the segments that were created after the checkpoint. */
    private final Set<Long> leftovers = new HashSet<>();

    /** The base offsets of the segments that have an index file. */
    private final NavigableSet<Long> indexed = new TreeSet<>();

    /** Whether the active segment's file is longer than the checkpoint recorded. */
    private boolean hasTail;

    LogRecovery(LogStorage storage, Path directory, LogState checkpoint) {
        this.storage = storage;
        this.directory = directory;
        this.checkpoint = checkpoint;
    }

    /**
     * Opens the segments in the state that the checkpoint recorded.
     *
     * @throws CorruptFileException if the active segment is shorter than the checkpoint recorded
     */
    LogSegment[] open() throws IOException {
        OpenFiles files = storage.files();
        List<LogSegment> segments = new ArrayList<>();
        for (Path file : storage.disk().list(directory)) {
            if (SegmentRewrite.isLeftover(file) || NumberedFile.hasSuffix(file, SegmentRescue.SUFFIX)) {
                storage.disk().delete(file);
            }
            SegmentIndexes.findBaseOffset(file).ifPresent(indexed::add);
            if (!LogSegment.isLog(file)) {
                continue;
            }
            long base = NumberedFile.numberOf(file);
            if (base < checkpoint.activeBase()) {
                int size = Math.toIntExact(storage.disk().size(file));
                segments.add(LogSegment.sealed(files, directory, base, size));
            } else if (base > checkpoint.activeBase()) {
                leftovers.add(base);
                // Delete the segment's indexes, because they may point to batches that the replay does not restore.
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

    /** Returns the size of the active segment's file. Throws if the file is shorter than the checkpoint recorded. */
    private long requireForced(LogSegment active) throws IOException {
        long found = sizeOnDisk(active);
        if (found < active.size()) {
            throw new CorruptFileException(
                    active.file(),
                    found,
                    "segment file ends here, but a checkpoint has fsynced %d bytes".formatted(active.size()));
        }
        return found;
    }

    /**
     * Returns the base offset of the missing segment that contains the log start offset. A repair needs it to find the
     * segment's copies. After a trim it precedes the log start offset, and only the name of the index shows it.
     *
     * @throws CorruptFileException if it is unknown
     */
    long baseOfMissing(long start, LogSegment oldest) throws CorruptFileException {
        Long base = indexed.floor(start);
        if (base == null && start > 0) {
            throw new CorruptFileException(
                    oldest.file(),
                    0,
                    "the oldest segment starts at offset %d, but the log at %d".formatted(oldest.baseOffset(), start));
        }
        return base == null ? 0 : base;
    }

    /**
     * Truncates the data that follows the last checkpointed or replayed batch.
     *
     * @param segments the log's segments after the replay
     * @return the number of bytes removed
     */
    long complete(LogSegment[] segments) throws IOException {
        return hasTail || !leftovers.isEmpty() ? truncateTail(segments) : 0;
    }

    private long truncateTail(LogSegment[] segments) throws IOException {
        long cutBytes = 0;
        for (LogSegment segment : segments) {
            if (segment.baseOffset() >= checkpoint.activeBase()) {
                cutBytes += Math.max(0, sizeOnDisk(segment) - segment.reserved());
                segment.truncateTail();
                leftovers.remove(segment.baseOffset());
            }
        }
        for (long base : leftovers) {
            LogSegment leftover = LogSegment.sealed(storage.files(), directory, base, 0);
            cutBytes += sizeOnDisk(leftover);
            leftover.delete();
        }
        if (!leftovers.isEmpty()) {
            // Fsync the deletions. Otherwise a deleted file could reappear after a power failure, and a later recovery
            // could mistake it for a valid segment.
            storage.disk().forceDirectory(directory);
        }
        return cutBytes;
    }

    private long sizeOnDisk(LogSegment segment) throws IOException {
        Disk disk = storage.disk();
        return disk.exists(segment.file()) ? disk.size(segment.file()) : 0;
    }
}
