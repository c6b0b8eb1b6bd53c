package io.mq.core.storage.repair;

import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Verifies the checksums of all stored segments in small steps. The aim is to find disk corruption early, while a
 * replica or backup still has an intact copy. Findings go to {@code DamagedSegments}.
 *
 * <p>Not thread-safe.
 */
public final class Scrubber {

    private final Supplier<List<SegmentLog>> logs;

    /** The logs that the current pass has not reached yet, or null between passes. */
    private Iterator<SegmentLog> remainingLogs;

    private Iterator<LogSegment> remainingSegments = List.<LogSegment>of().iterator();

    /** The segment being verified, or null between segments. */
    private LogSegment segment;

    private SegmentLog log;
    private LogCursor expected;
    private int position;
    private long passes;

    public Scrubber(Supplier<List<SegmentLog>> logs) {
        this.logs = logs;
    }

    /** Verifies about {@code bytesMax} more bytes, or fewer if the pass ends first. */
    public void advance(long bytesMax) {
        long budget = bytesMax;
        while (budget > 0) {
            if (segment == null && !nextSegment()) {
                passes++;
                return;
            }
            budget -= verifySome((int) Math.min(budget, Integer.MAX_VALUE));
        }
    }

    /** Returns whether the next call to {@link #advance} starts a new pass. */
    public boolean isBetweenPasses() {
        return remainingLogs == null;
    }

    /** Returns the number of completed passes. */
    public long passes() {
        return passes;
    }

    private boolean nextSegment() {
        if (remainingLogs == null) {
            remainingLogs = logs.get().iterator();
        }
        while (!remainingSegments.hasNext()) {
            if (!remainingLogs.hasNext()) {
                remainingLogs = null;
                return false;
            }
            log = remainingLogs.next();
            remainingSegments = List.of(log.segments()).iterator();
        }
        segment = remainingSegments.next();
        position = 0;
        expected = new LogCursor(segment.baseOffset());
        return true;
    }

    /** Verifies the next part of the current segment. Returns the number of bytes verified, but at least 1. */
    private int verifySome(int bytesMax) {
        int from = position;
        boolean isDone;
        try {
            boolean checksEnd = log.damage().hasKnownEnd(segment);
            position = segment.size() == 0 ? 0 : segment.verify(from, bytesMax, expected);
            isDone = position >= segment.size();
            if (isDone) {
                segment.requireFile();
            }
            if (isDone && checksEnd && log.damage().lacksOffsetsAfter(segment, expected.nextOffset())) {
                throw SegmentLog.notFound(segment, expected.nextOffset());
            }
        } catch (IOException e) {
            log.damage().report(segment, e);
            isDone = true;
        }
        if (isDone) {
            segment = null;
        }
        return Math.max(1, position - from);
    }
}
