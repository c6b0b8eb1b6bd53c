package io.mq.core.storage;

import java.io.IOException;
import java.util.List;

/**
 * One pass of compaction over a log's closed segments. The caller must replace segments oldest first, and must end the
 * pass at the first failed or refused replacement. Otherwise it could remove a tombstone and leave the deleted value.
 *
 * <p>Used by one thread, which must not be interrupted.
 */
public final class CleaningPass {

    private final SegmentLog log;
    private final CleanPoint point;
    private final long epoch;
    private final long cleanPoint;
    private final List<ClosedSegment> segments;

    CleaningPass(SegmentLog log, CleanPoint point, long epoch) {
        this.log = log;
        this.point = point;
        this.epoch = epoch;
        this.cleanPoint = point.offset();
        this.segments = log.closedSegments();
    }

    /** Returns the closed segments at the start of the pass, oldest first. */
    public List<ClosedSegment> segments() {
        return segments;
    }

    /** Returns the clean point at the start of the pass. */
    public long cleanPoint() {
        return cleanPoint;
    }

    /**
     * Starts writing one replacement for some segments. It must cover the same offsets, and keep their encryption.
     *
     * @param adjacent consecutive segments, either all encrypted or all unencrypted
     * @throws IOException if the disk has too little space
     */
    public SegmentRewrite rewrite(List<ClosedSegment> adjacent) throws IOException {
        ClosedSegment first = adjacent.get(0);
        long end = first.baseOffset();
        for (ClosedSegment next : adjacent) {
            if (next.baseOffset() != end || next.isEncrypted() != first.isEncrypted()) {
                throw new IllegalArgumentException(next.segment().file() + " cannot be merged with its predecessor");
            }
            end = next.endOffset();
        }
        log.replacements().force();
        return SegmentRewrite.cleaned(
                log,
                adjacent.stream().map(ClosedSegment::segment).toList(),
                end,
                first.isEncrypted(),
                () -> point.isCurrent(epoch));
    }

    /** Raises the clean point. Returns false if a repair has outdated this pass, or the log has been deleted. */
    public boolean advanceCleanPoint(long offset) throws IOException {
        log.replacements().force();
        return point.tryAdvance(epoch, offset);
    }
}
