package io.mq.core.storage;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Verifies the checksums of all stored segments in small steps. The aim is to find disk corruption early, while a
 * replica or backup still has an intact copy. A corrupt segment is reported once per pass over the data.
 *
 * <p>Not thread-safe.
 */
public final class Scrubber {

    private final Supplier<List<SegmentLog>> logs;
    private final Consumer<IOException> onDamage;

    /** The logs that the current pass has not reached yet, or null between passes. */
    private Iterator<SegmentLog> remainingLogs;

    private Iterator<LogSegment> remainingSegments = List.<LogSegment>of().iterator();

    /** The segment being verified, or null between segments. */
    private LogSegment segment;

    private int position;
    private long passes;

    /** @param onDamage called for each segment that is corrupt or unreadable */
    public Scrubber(Supplier<List<SegmentLog>> logs, Consumer<IOException> onDamage) {
        this.logs = logs;
        this.onDamage = onDamage;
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
            remainingSegments = List.of(remainingLogs.next().segments()).iterator();
        }
        segment = remainingSegments.next();
        position = 0;
        return true;
    }

    /** Verifies the next part of the current segment. Returns the number of bytes verified, but at least 1. */
    private int verifySome(int bytesMax) {
        int from = position;
        boolean isDone;
        try {
            position = segment.size() == 0 ? 0 : segment.verify(from, bytesMax);
            isDone = position >= segment.size();
        } catch (NoSuchFileException e) {
            // Retention has deleted the segment in the meantime.
            isDone = true;
        } catch (IOException e) {
            if (!segment.isReplaced()) {
                onDamage.accept(e);
            }
            isDone = true;
        }
        if (isDone) {
            segment = null;
        }
        return Math.max(1, position - from);
    }
}
