package io.mq.core.storage;

import io.mq.core.storage.cache.LogTail;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Puts the files that compaction, encryption and repairs have rewritten in place of a log's segments. */
public final class SegmentReplacements {

    /** Shared by all logs, because a Raft snapshot replaces a log with one that compaction has left differently. */
    private static final AtomicLong CONTENT_VERSIONS = new AtomicLong();

    private final LogStorage storage;
    private final Path directory;
    private final SegmentList segments;
    private final LogTail tail;

    /** Numbers the temporary files, because compaction, encryption and a repair may rewrite one segment at once. */
    private final AtomicLong temporaryFiles = new AtomicLong();

    private volatile long contentVersion = CONTENT_VERSIONS.incrementAndGet();

    /** Whether a replacement's rename may not be durable yet. */
    private volatile boolean hasUnforcedReplacement;

    SegmentReplacements(LogStorage storage, Path directory, SegmentList segments, LogTail tail) {
        this.storage = storage;
        this.directory = directory;
        this.segments = segments;
        this.tail = tail;
    }

    /** Returns a path beside a segment that no other caller gets. */
    Path temporaryFile(LogSegment segment, String suffix) {
        return segment.version().fileIn(directory, "." + temporaryFiles.incrementAndGet() + suffix);
    }

    /**
     * Replaces adjacent segments with a file that holds the same offsets. Returns false if one of them is gone.
     *
     * @param file the new file, which must already be fsynced
     */
    boolean tryReplace(List<LogSegment> inputs, Path file, SegmentVersion version, int size) throws IOException {
        if (!inputs.stream().allMatch(segments::isCurrent)) {
            return false;
        }
        if (!version.isCleaned()) {
            inputs.get(0).beginReplacement();
        }
        LogSegment output = LogSegment.sealed(storage.files(), directory, version, size);
        if (!segments.tryReplace(inputs, file, output, () -> hasUnforcedReplacement = true)) {
            return false;
        }
        if (version.isCleaned()) {
            tail.removeBefore(version.endOffset());
            contentVersion = CONTENT_VERSIONS.incrementAndGet();
        }
        force();
        if (version.isCleaned()) {
            // If the file goes missing, the name of its index shows which version a repair needs.
            output.buildIndexes();
        }
        return true;
    }

    /** Makes the last replacement durable. Until then, its inputs are needed, and no later tombstone may be removed. */
    void force() throws IOException {
        if (hasUnforcedReplacement) {
            storage.disk().forceDirectory(directory);
            hasUnforcedReplacement = false;
        }
    }

    /** Returns a number that changes just after records have been removed, which outdates cached copies of them. */
    public long contentVersion() {
        return contentVersion;
    }
}
