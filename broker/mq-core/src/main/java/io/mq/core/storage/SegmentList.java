package io.mq.core.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The segments of a log, in offset order. The list is never empty, and its last segment is the active segment.
 *
 * <p>Thread-safe. The list is copy-on-write, so an array returned by {@link #all} never changes.
 */
final class SegmentList {

    /** Copy-on-write: replaced only while holding the lock on {@code this}. */
    private volatile LogSegment[] segments;

    /**
     * Whether the log has been deleted. If so, no segment file may be replaced, because a new log may be using the same
     * paths. Guarded by {@code this}.
     */
    private boolean isDeleted;

    SegmentList(LogSegment[] segments) {
        this.segments = segments;
    }

    LogSegment[] all() {
        return segments;
    }

    LogSegment active() {
        LogSegment[] all = segments;
        return all[all.length - 1];
    }

    /** Returns the last segment that starts at or before an offset, or the first segment if all start later. */
    LogSegment segmentFor(long offset) {
        LogSegment[] all = segments;
        int low = 0;
        int high = all.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (all[middle].baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return all[low];
    }

    synchronized void add(LogSegment next) {
        LogSegment[] more = Arrays.copyOf(segments, segments.length + 1);
        more[more.length - 1] = next;
        segments = more;
    }

    /**
     * Returns whether a segment is still in the list. If a segment's file is being replaced, waits for that to finish
     * first. Always returns true after the log has been deleted.
     */
    synchronized boolean isPresent(LogSegment segment) {
        return isDeleted || List.of(segments).contains(segment);
    }

    /** Replaces a segment's file. Returns false if the segment or the log has been deleted. */
    synchronized boolean replace(LogSegment segment, Path file, int size) throws IOException {
        int at = List.of(segments).indexOf(segment);
        if (at < 0 || isDeleted) {
            return false;
        }
        LogSegment[] changed = segments.clone();
        changed[at] = segment.replaceBy(file, size);
        segments = changed;
        return true;
    }

    /**
     * Removes and returns the segments that end at or before an offset. Keeps the checkpoint's active segment, which
     * recovery needs.
     */
    synchronized List<LogSegment> takeObsolete(LogState checkpoint, long before) {
        LogSegment[] all = segments;
        int count = 0;
        while (count < all.length - 1
                && all[count + 1].baseOffset() <= before
                && all[count].baseOffset() < checkpoint.activeBase()) {
            count++;
        }
        segments = Arrays.copyOfRange(all, count, all.length);
        return List.of(all).subList(0, count);
    }

    void delete() throws IOException {
        synchronized (this) {
            isDeleted = true;
        }
        for (LogSegment segment : segments) {
            segment.delete();
        }
    }
}
