package io.mq.core.recover;

import io.mq.core.file.Disk;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The versions of the segments that a log had before the recovery. They decide which other copies are safe to use: a
 * copy from before a compaction may have a value whose tombstone the log no longer has.
 */
final class StoredVersions {

    private final NavigableMap<Long, SegmentVersion> byBaseOffset = new TreeMap<>();
    private final long cleanedEnd;

    private StoredVersions(List<SegmentVersion> versions) {
        versions.forEach(version -> byBaseOffset.put(version.baseOffset(), version));
        cleanedEnd = SegmentVersion.cleanedEnd(versions);
    }

    /** Includes the segments of which only the index is left. */
    static StoredVersions read(Disk disk, Path directory) throws IOException {
        List<Path> files = disk.list(directory);
        List<SegmentVersion> present = SegmentVersion.current(files);
        List<SegmentVersion> indexed = files.stream()
                .flatMap(file -> SegmentVersion.ofIndex(file).stream())
                .toList();
        return new StoredVersions(Stream.concat(present.stream(), SegmentVersion.missing(present, indexed).stream())
                .toList());
    }

    /** Returns whether a copy of this version cannot bring a deleted key back. */
    boolean allows(SegmentVersion copy) {
        return copy.baseOffset() >= cleanedEnd || copy.equals(byBaseOffset.get(copy.baseOffset()));
    }

    /** Returns whether the batch at an offset may be stored as it was published. */
    boolean allowsOriginalAt(long offset) {
        Map.Entry<Long, SegmentVersion> stored = byBaseOffset.floorEntry(offset);
        return offset >= cleanedEnd || (stored != null && !stored.getValue().isCleaned());
    }

    /** Returns the offset from which on compaction has removed nothing. */
    long cleanedEnd() {
        return cleanedEnd;
    }
}
