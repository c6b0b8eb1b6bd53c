package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.OpenFiles;
import io.mq.core.storage.segment.SegmentIndexes;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** A cleaned segment that reaches beyond the checkpoint's complete segments, if there is one. */
    private Optional<SegmentVersion> cleanedLater = Optional.empty();

    private long cleanPoint;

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
        List<SegmentVersion> complete = new ArrayList<>();
        List<SegmentVersion> withIndex = new ArrayList<>();
        for (Path file : storage.disk().list(directory)) {
            if (SegmentRewrite.isLeftover(file) || NumberedFile.hasSuffix(file, SegmentRescue.SUFFIX)) {
                storage.disk().delete(file);
            } else if (NumberedFile.hasSuffix(file, CleanPoint.SUFFIX)) {
                cleanPoint = Math.min(NumberedFile.numberOf(file), checkpoint.activeBase());
            }
            SegmentVersion.ofIndex(file).ifPresent(withIndex::add);
            Optional<SegmentVersion> segment = SegmentVersion.ofLog(file);
            if (segment.isEmpty()) {
                continue;
            }
            long base = segment.get().baseOffset();
            if (segment.get().endOffset() > checkpoint.activeBase()) {
                cleanedLater = segment;
            } else if (base < checkpoint.activeBase()) {
                complete.add(segment.get());
            } else if (base > checkpoint.activeBase()) {
                leftovers.add(base);
                // Delete the segment's indexes, because they may point to batches that the replay does not restore.
                SegmentIndexes.sealed(files, directory, segment.get()).delete();
            }
        }
        withIndex.forEach(version -> indexed.add(version.baseOffset()));
        List<LogSegment> segments = openComplete(complete, withIndex);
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

    /** Deletes the segments that a rewrite has superseded, and opens the others. */
    private List<LogSegment> openComplete(List<SegmentVersion> found, List<SegmentVersion> withIndex)
            throws IOException {
        NavigableMap<Long, LogSegment> segments = new TreeMap<>();
        List<SegmentVersion> present = SegmentVersion.withoutSuperseded(found);
        for (SegmentVersion version : present) {
            int size = Math.toIntExact(storage.disk().size(version.logIn(directory)));
            segments.put(version.baseOffset(), sealed(version, size));
        }
        List<SegmentVersion> named =
                Stream.concat(found.stream(), withIndex.stream()).distinct().toList();
        if (named.stream().anyMatch(SegmentVersion::isCleaned)) {
            // In a compacted log, a repair needs to know the version of a missing segment.
            SegmentVersion.missing(present, withIndex).stream()
                    .filter(each ->
                            each.baseOffset() < checkpoint.activeBase() && each.endOffset() <= checkpoint.activeBase())
                    .forEach(each -> segments.put(each.baseOffset(), sealed(each, 0)));
            deleteOthers(named, segments);
        }
        return new ArrayList<>(segments.values());
    }

    private void deleteOthers(List<SegmentVersion> named, Map<Long, LogSegment> segments) throws IOException {
        Set<SegmentVersion> kept =
                segments.values().stream().map(LogSegment::version).collect(Collectors.toSet());
        List<SegmentVersion> others = named.stream()
                .filter(version -> !kept.contains(version) && version.baseOffset() < checkpoint.activeBase())
                .toList();
        if (!others.isEmpty() && cleanedLater.isEmpty()) {
            // The process may have died between a replacement's rename and its fsync.
            storage.disk().forceDirectory(directory);
            for (SegmentVersion version : others) {
                sealed(version, 0).delete();
            }
        }
    }

    private LogSegment sealed(SegmentVersion version, int size) {
        return LogSegment.sealed(storage.files(), directory, version, size);
    }

    /** Returns the stored clean point. Call this after {@link #open}. */
    long cleanPoint() {
        return cleanPoint;
    }

    /** Only checkpointed segments are cleaned. A replay from an older checkpoint would restore removed records. */
    void requireCurrentCheckpoint() throws CorruptFileException {
        if (cleanedLater.isPresent()) {
            throw new CorruptFileException(
                    cleanedLater.get().logIn(directory),
                    0,
                    "this segment was compacted after a later checkpoint than the one found, whose active segment starts at offset %d"
                            .formatted(checkpoint.activeBase()));
        }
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
            LogSegment leftover = sealed(SegmentVersion.original(base), 0);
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
