package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * A local segment that was reported as corrupt, truncated or missing. A repair calls {@link #survey}, then
 * {@link #patch} for each copy, and finally {@link #resolved} or {@link #unresolved}.
 *
 * <p>Only one thread may repair. Any thread may read the state.
 */
public final class DamagedSegment {

    private final SegmentLog log;
    private final LogSegment segment;
    private final String finding;

    /** Null before the first survey. */
    private volatile List<DamagedRange> ranges;

    private volatile Optional<String> outcome = Optional.empty();
    private volatile boolean isSearchComplete;

    /** The ranges that the last complete search has left. */
    private volatile List<DamagedRange> lost = List.of();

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

    DamagedSegment(SegmentLog log, LogSegment segment, IOException cause) {
        this.log = log;
        this.segment = segment;
        this.finding = cause instanceof CorruptFileException corrupt
                ? corrupt.finding()
                : segment.file() + ": " + (cause instanceof NoSuchFileException ? "the file is missing" : cause);
    }

    public SegmentLog log() {
        return log;
    }

    LogSegment segment() {
        return segment;
    }

    public Path file() {
        return segment.file();
    }

    public SegmentVersion version() {
        return segment.version();
    }

    public long baseOffset() {
        return segment.baseOffset();
    }

    /** Returns the first report, with the file's name. */
    public String finding() {
        return finding;
    }

    /** Returns why the last repair left damage, or empty until the first attempt has ended. */
    public Optional<String> outcome() {
        return outcome;
    }

    /** Returns false once the segment has been deleted or rewritten. */
    public boolean isCurrent() {
        return log.isCurrent(segment);
    }

    /** Returns the damaged ranges. Before the first survey, the whole segment is suspect. */
    public List<DamagedRange> ranges() {
        List<DamagedRange> known = ranges;
        return known == null
                ? List.of(new DamagedRange(baseOffset(), log.endOf(segment), 0, Integer.MAX_VALUE))
                : known;
    }

    /** Returns the damaged ranges that do not precede the log start offset. */
    public List<DamagedRange> retainedRanges() {
        return ranges().stream()
                .filter(range -> range.toExclusive() > log.start())
                .toList();
    }

    Optional<DamagedRange> findSurveyed(long offset) {
        return ranges == null
                ? Optional.empty()
                : ranges().stream().filter(range -> range.contains(offset)).findFirst();
    }

    /** Returns the disk space that a repair needs, as far as the segment's size is known. */
    public long missingBytes() throws IOException {
        return Math.max(
                0, segment.size() - (log.disk().exists(file()) ? log.disk().size(file()) : 0));
    }

    /** Recreates the file if it is missing, and finds its damaged ranges. */
    public void survey(BatchEncryption encryption) throws IOException {
        List<DamagedRange> before = ranges;
        log.storage().damaged().whileOpen(() -> {
            SegmentRescue.run(log, segment);
            // A replica may apply this segment's upload only after the check at startup.
            log.damage().checkFirstUntiered();
            try (OpenFiles.Lease lease = log.storage().files().acquire(file())) {
                ranges = List.copyOf(new SegmentSurvey(log, segment, lease.file(), encryption).run());
            }
        });
        if (!ranges().equals(before)) {
            // The survey may have found the sound batches after a hole.
            log.damage().countRepair();
        }
    }

    /** Repairs what it can from a copy of the file, fsyncs the result, and verifies it with a new survey. */
    public void patch(Copy copy, BatchEncryption encryption) throws IOException {
        SegmentPatch patch = new SegmentPatch(log, segment, encryption);
        List<DamagedRange> before = ranges();
        try (CopyReader reader = new CopyReader(copy, baseOffset())) {
            patch.apply(before, reader);
        } finally {
            if (patch.hasWritten()) {
                log.storage().damaged().whileOpen(segment::forceFile);
                survey(encryption);
                log.damage().countRepair();
            }
        }
        if (patch.hasWritten() && ranges().equals(before)) {
            // The copy may be sound, so the messages must not count as lost.
            throw new IOException("the batches are still unreadable after their repair; check this node's disk");
        }
    }

    /** Returns whether a {@link #rebuild} is needed for retained offsets, and no replay writes to the segment. */
    public boolean mayRebuild() {
        return log.isComplete(segment) && !retainedRanges().isEmpty();
    }

    /**
     * Writes a replacement that has another replica's batches for all damaged offsets. The caller must close it.
     *
     * @param other must have no value that a tombstone deletes which this replica may have removed
     */
    public SegmentRewrite rebuild(OtherVersion other, BatchEncryption encryption, boolean isEncrypted)
            throws IOException {
        // An unreachable replica must not cost a copy of the sound batches at every attempt.
        long first = Math.max(log.start(), retainedRanges().get(0).from());
        try (InputStream probe = other.openAt(first)) {
            if (probe.read() < 0) {
                throw new DamagedCopyException("the copy ends at offset " + first);
            }
        }
        return new SegmentRebuild(log, segment, encryption, isEncrypted).run(ranges(), other);
    }

    /**
     * Returns whether an original segment can begin at an offset. A file that was already missing at startup looks like
     * the missing end of its predecessor.
     */
    public boolean maySplitAt(long offset) {
        return offset > baseOffset()
                && log.isComplete(segment)
                && log.isNeverCleanedFrom(offset)
                && findSurveyed(offset)
                        .filter(range -> range.toExclusive() == log.endOf(segment))
                        .isPresent();
    }

    /** Adds the missing segment that begins at an offset to the log, as a damaged segment of its own. */
    public void splitAt(long offset) throws IOException {
        log.damage().addMissing(segment, offset);
    }

    /** Ends the report after a survey without damage. */
    public void resolved() throws IOException {
        if (log.isComplete(segment)) {
            // Indexes that were built from the damaged file are incomplete.
            log.storage().damaged().whileOpen(segment::discardIndexes);
        }
        log.storage().damaged().remove(this);
        log.damage().countRepair();
    }

    /** @param isComplete whether every place that may have a copy has answered */
    public void unresolved(String why, boolean isComplete) {
        outcome = Optional.of(why);
        if (isComplete) {
            lost = ranges();
        }
        isSearchComplete = isComplete;
    }

    /** Returns false if a complete search has found no copy of this damage, even if a place is unreachable now. */
    public boolean mayHaveCopy() {
        return !new HashSet<>(lost).containsAll(retainedRanges());
    }

    /** Withdraws the result of the last search until the next one has ended. */
    public void beginSearch() {
        isSearchComplete = false;
    }

    /** Returns whether the last search was complete, and has found no copy of an offset. */
    boolean isLost(long offset) {
        return isSearchComplete && lost.stream().anyMatch(range -> range.contains(offset));
    }
}
