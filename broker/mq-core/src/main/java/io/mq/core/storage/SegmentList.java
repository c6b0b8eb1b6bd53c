package io.mq.core.storage;

import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.SegmentGoneException;
import io.mq.core.task.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
    private volatile boolean isDeleted;

    /** The segments that have left the list, but whose files still exist. Guarded by {@code this}. */
    private List<LogSegment> undeleted = List.of();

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
        return all[indexFor(all, offset)];
    }

    /** Returns the segment that follows another, or empty for the active segment. */
    Optional<LogSegment> after(LogSegment segment) {
        LogSegment[] all = segments;
        int at = indexFor(all, segment.baseOffset());
        int next = all[at].baseOffset() > segment.baseOffset() ? at : at + 1;
        return next < all.length ? Optional.of(all[next]) : Optional.empty();
    }

    private static int indexFor(LogSegment[] all, long offset) {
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
        return low;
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

    /** Returns false if the segment or the log has been deleted, or the segment replaced or erased. Does not block. */
    boolean isCurrent(LogSegment segment) {
        return !isDeleted && !segment.isErased() && segmentFor(segment.baseOffset()) == segment;
    }

    /** Changes a segment's file, which is neither deleted nor replaced in the meantime. */
    synchronized void change(LogSegment segment, Action change) throws IOException {
        if (!isCurrent(segment)) {
            throw new SegmentGoneException(segment);
        }
        change.run();
    }

    /** @param nearest the result of {@link #segmentFor} for the new segment's base offset */
    void insert(LogSegment nearest, LogSegment inserted) throws IOException {
        change(nearest, () -> {
            List<LogSegment> more = new ArrayList<>(List.of(segments));
            if (more.stream().anyMatch(other -> other.baseOffset() == inserted.baseOffset())) {
                throw new IOException(inserted.file() + " is already part of the log");
            }
            more.add(inserted);
            more.sort(Comparator.comparingLong(LogSegment::baseOffset));
            segments = more.toArray(LogSegment[]::new);
        });
    }

    /** Changes the log's directory, and returns false instead if the log has been deleted. */
    synchronized boolean unlessDeleted(Action change) throws IOException {
        if (!isDeleted) {
            change.run();
        }
        return !isDeleted;
    }

    /**
     * Makes a file the segment that replaces adjacent others. Returns false if one of them is no longer current.
     *
     * @param onRenamed runs before anything can delete the replaced files
     */
    synchronized boolean tryReplace(List<LogSegment> inputs, Path file, LogSegment output, Runnable onRenamed)
            throws IOException {
        List<LogSegment> changed = new ArrayList<>(List.of(segments));
        int at = Collections.indexOfSubList(changed, inputs);
        if (at < 0 || !inputs.stream().allMatch(this::isCurrent)) {
            return false;
        }
        output.takeOver(file);
        onRenamed.run();
        changed.subList(at, at + inputs.size()).clear();
        changed.add(at, output);
        segments = changed.toArray(LogSegment[]::new);
        if (!output.version().equals(inputs.get(0).version())) {
            inputs.forEach(LogSegment::markSuperseded);
            undeleted = Stream.concat(undeleted.stream(), inputs.stream()).toList();
        }
        return true;
    }

    /**
     * Removes and returns the segments that have expired or are evicted. Keeps the checkpoint's active segment, which
     * recovery needs.
     */
    private synchronized List<LogSegment> takeObsolete(LogState checkpoint, LogTier tier) {
        LogSegment[] all = segments;
        List<LogSegment> obsolete = new ArrayList<>();
        List<LogSegment> kept = new ArrayList<>(all.length);
        for (int i = 0; i < all.length; i++) {
            boolean isObsolete = i < all.length - 1
                    && all[i].baseOffset() < checkpoint.activeBase()
                    && (all[i + 1].baseOffset() <= checkpoint.start() || tier.isObsolete(all[i], checkpoint));
            (isObsolete ? obsolete : kept).add(all[i]);
        }
        segments = kept.toArray(LogSegment[]::new);
        return obsolete;
    }

    /** Deletes the obsolete segments. A failure does not stop the others, and the next call tries again. */
    void deleteObsolete(LogState checkpoint, LogTier tier) throws IOException {
        List<LogSegment> obsolete = new ArrayList<>(takeObsolete(checkpoint, tier));
        synchronized (this) {
            obsolete.addAll(isDeleted ? List.of() : undeleted);
            undeleted = List.of();
        }
        IOException failure = null;
        for (LogSegment segment : obsolete) {
            try {
                segment.delete();
            } catch (IOException e) {
                failure = e;
                synchronized (this) {
                    undeleted = Stream.concat(undeleted.stream(), Stream.of(segment))
                            .toList();
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    void delete() throws IOException {
        List<LogSegment> all;
        synchronized (this) {
            isDeleted = true;
            all = Stream.concat(undeleted.stream(), Stream.of(segments)).toList();
        }
        for (LogSegment segment : all) {
            segment.delete();
        }
    }
}
