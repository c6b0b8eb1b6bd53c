package io.mq.core.broker.compaction;

import io.mq.core.storage.ClosedSegment;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Chooses the neighbouring segments that a pass merges into one file. */
final class SegmentGroups {

    /** Retention deletes a segment by its newest record, so merging may prolong it by this fraction. */
    static final int RETENTION_DIVISOR = 4;

    private SegmentGroups() {}

    /**
     * Removes the next group from the front of {@code rest}.
     *
     * @param bytesMax the size up to which segments are merged
     */
    static List<ClosedSegment> take(Deque<ClosedSegment> rest, SegmentLog log, long bytesMax, Duration retention)
            throws IOException {
        ClosedSegment last = rest.remove();
        List<ClosedSegment> group = new ArrayList<>(List.of(last));
        long bytes = last.bytes();
        long oldestMillis = log.times()
                .findAppendTime(Math.max(last.baseOffset(), log.start()))
                .orElse(0);
        for (ClosedSegment next = rest.peek(); next != null; next = rest.peek()) {
            bytes += next.bytes();
            if (bytes > bytesMax
                    || next.baseOffset() != last.endOffset()
                    || next.isEncrypted() != last.isEncrypted()
                    || next.maxTimeMillis() - oldestMillis > retention.toMillis() / RETENTION_DIVISOR) {
                break;
            }
            last = rest.remove();
            group.add(last);
        }
        return group;
    }
}
