package io.mq.core.storage.repair;

import io.mq.core.storage.DamagedRange;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.segment.BatchEncryption;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.OpenFiles;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Repairs a damaged segment: call {@link #survey}, then {@link #patch} for each copy, or {@link #rebuild} if no replica
 * has the same version of the segment. Only one thread may repair.
 */
public final class SegmentRepair {

    private final DamagedSegment damaged;
    private final SegmentLog log;
    private final LogSegment segment;
    private final BatchEncryption encryption;

    /** Another copy of the file, which may be opened several times. */
    @FunctionalInterface
    public interface Copy {
        InputStream open() throws IOException;
    }

    /** The same log on a replica that has compacted it differently. */
    @FunctionalInterface
    public interface OtherVersion {
        /** Opens the batches from the one that contains an offset to the end of its segment. They may be empty. */
        InputStream openAt(long offset) throws IOException;
    }

    /** A copy could be read, but it is damaged too. */
    public static final class DamagedCopyException extends IOException {
        DamagedCopyException(String message) {
            super(message);
        }
    }

    public SegmentRepair(DamagedSegment damaged, BatchEncryption encryption) {
        this.damaged = damaged;
        this.log = damaged.log();
        this.segment = damaged.segment();
        this.encryption = encryption;
    }

    /** Recreates the file if it is missing, and finds its damaged ranges. */
    public void survey() throws IOException {
        damaged.update(() -> {
            try (OpenFiles.Lease lease = log.storage().files().acquire(segment.file())) {
                return new SegmentSurvey(log, segment, lease.file(), encryption).run();
            }
        });
    }

    /** Repairs what it can from a copy of the file, fsyncs the result, and verifies it with a new survey. */
    public void patch(Copy copy) throws IOException {
        SegmentPatch patch = new SegmentPatch(log, segment, encryption);
        List<DamagedRange> before = damaged.ranges();
        try (CopyReader reader = new CopyReader(copy, damaged.baseOffset())) {
            patch.apply(before, reader);
        } finally {
            if (patch.hasWritten()) {
                log.storage().damaged().whileOpen(segment::forceFile);
                survey();
                log.damage().countRepair();
            }
        }
        if (patch.hasWritten() && damaged.ranges().equals(before)) {
            // The copy may be sound, so the messages must not count as lost.
            throw new IOException("the batches are still unreadable after their repair; check this node's disk");
        }
    }

    /**
     * Writes a replacement that has another replica's batches for all damaged offsets. The caller must close it.
     *
     * @param other must have no value that a tombstone deletes which this replica may have removed
     */
    public SegmentRewrite rebuild(OtherVersion other, boolean isEncrypted) throws IOException {
        // An unreachable replica must not cost a copy of the sound batches at every attempt.
        long first = Math.max(log.start(), damaged.retainedRanges().get(0).from());
        try (InputStream probe = other.openAt(first)) {
            if (probe.read() < 0) {
                throw new DamagedCopyException("the copy ends at offset " + first);
            }
        }
        return new SegmentRebuild(log, segment, encryption, isEncrypted).run(damaged.ranges(), other);
    }
}
