package io.mq.core.storage;

import io.mq.core.message.TieredSegment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of a log that is in the object store. The list of tiered segments is replicated state. Each replica decides
 * on its own when to evict its local copies of them.
 *
 * <h2>Durability</h2>
 * A local copy is deleted only after a checkpoint that lists the tiered segment. The deletions are not fsynced, so any
 * subset of the copies may exist after a crash.
 *
 * <h2>Threads</h2>
 * Only the state machine thread may add and remove segments, and only one thread may evict. Any thread may read.
 */
public final class LogTier {

    private final SegmentLog log;
    private final NavigableMap<Long, TieredSegment> byBaseOffset = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong plainBytes = new AtomicLong();

    /** The end offsets of the ranges that no replica has, by start offset. Unchanged once the log is shared. */
    private final NavigableMap<Long, Long> gaps = new TreeMap<>();

    /** The offset before which local copies are no longer wanted. */
    private volatile long evictBefore;

    /** The evictions to carry out once the newest checkpoint is saved, or null if none has been planned yet. */
    private volatile Eviction planned;

    private record Eviction(LogState checkpoint, long before) {}

    /** A complete local segment that is not tiered yet. */
    public record Pending(Path file, long baseOffset, long endOffset, int bytes) {}

    LogTier(SegmentLog log) {
        this.log = log;
    }

    /** Returns a live view of the tiered segments, oldest first. */
    public Collection<TieredSegment> segments() {
        return Collections.unmodifiableCollection(byBaseOffset.values());
    }

    /** Returns the tiered segment that contains an offset. */
    public Optional<TieredSegment> find(long offset) {
        Map.Entry<Long, TieredSegment> floor = byBaseOffset.floorEntry(offset);
        return floor == null || floor.getValue().endOffset() <= offset
                ? Optional.empty()
                : Optional.of(floor.getValue());
    }

    /** Records a range of offsets that a recovery or restore has declared lost. Call this while opening the log. */
    public void addGap(long start, long end) {
        gaps.put(start, end);
    }

    /** Returns the end of the gap that contains an offset, or else the offset itself. */
    long skipGap(long offset) {
        Map.Entry<Long, Long> gap = gaps.isEmpty() ? null : gaps.floorEntry(offset);
        // Gaps may be adjacent.
        return gap == null || gap.getValue() <= offset ? offset : skipGap(gap.getValue());
    }

    /** Returns the first retained offset that is neither tiered nor in a gap. It never decreases. */
    public long end() {
        Map.Entry<Long, TieredSegment> last = byBaseOffset.lastEntry();
        return skipGap(Math.max(log.start(), last == null ? 0 : last.getValue().endOffset()));
    }

    public int count() {
        return byBaseOffset.size();
    }

    public long bytes() {
        return bytes.get();
    }

    /** Returns the size of the tiered segments that are not encrypted. */
    public long plainBytes() {
        return plainBytes.get();
    }

    /** Returns whether a segment is complete and continues the tiered part. Depends only on replicated state. */
    public boolean isNext(TieredSegment segment) {
        long end = end();
        boolean continues = byBaseOffset.isEmpty() ? segment.baseOffset() <= end : segment.baseOffset() == end;
        return continues
                && segment.endOffset() > end
                && segment.endOffset() <= log.state().activeBase();
    }

    public void add(TieredSegment segment) {
        byBaseOffset.put(segment.baseOffset(), segment);
        addBytes(segment, segment.bytes());
    }

    /** Removes and returns the segments that end at or before the log start offset. */
    public List<TieredSegment> removeExpired() {
        List<TieredSegment> expired = segments().stream()
                .takeWhile(segment -> segment.endOffset() <= log.start())
                .toList();
        for (TieredSegment segment : expired) {
            byBaseOffset.remove(segment.baseOffset());
            addBytes(segment, -segment.bytes());
        }
        return expired;
    }

    private void addBytes(TieredSegment segment, long change) {
        bytes.addAndGet(change);
        plainBytes.addAndGet(segment.isEncrypted() ? 0 : change);
    }

    /**
     * Returns the segments to upload, oldest first. They need not be fsynced: a record that is visible to readers is
     * committed, and a replay writes the same bytes again.
     */
    public List<Pending> pending() {
        long visibleEnd = log.end();
        LogSegment[] local = log.segments();
        long tieredEnd = end();
        List<Pending> pending = new ArrayList<>();
        for (int i = 0; i + 1 < local.length; i++) {
            long next = local[i + 1].baseOffset();
            if (next > tieredEnd && next <= visibleEnd && skipGap(local[i].baseOffset()) < next) {
                Long gap = gaps.higherKey(local[i].baseOffset());
                long end = gap == null ? next : Math.min(next, gap);
                pending.add(new Pending(local[i].file(), local[i].baseOffset(), end, local[i].size()));
            }
        }
        return pending;
    }

    /** Returns whether a local segment is unencrypted. Returns false on a read error, which the upload will report. */
    public boolean isPlain(Pending pending) {
        try {
            return !log.segmentFor(pending.baseOffset).isEncrypted();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the oldest tiered segment that has not been evicted. */
    public Optional<TieredSegment> nextToEvict() {
        return find(skipGap(Math.max(Math.max(evictBefore, log.start()), log.segments()[0].baseOffset())));
    }

    /** Lets the next checkpoint delete the local copy of the segment that {@link #nextToEvict} returned. */
    public void evict(TieredSegment segment) {
        evictBefore = skipGap(segment.endOffset());
    }

    public boolean hasPendingEviction() {
        return log.segments()[0].baseOffset() < evictBefore;
    }

    /** Returns the size of the evicted copies that no checkpoint has deleted yet. */
    public long pendingEvictionBytes() {
        return Arrays.stream(log.segments())
                .takeWhile(segment -> segment.baseOffset() < evictBefore)
                .mapToLong(LogSegment::size)
                .sum();
    }

    /** Notes that a checkpoint with this state lists all current segments. Call this on the state machine thread. */
    public void beginCheckpoint(LogState state) {
        if (hasPendingEviction()) {
            planned = new Eviction(state, evictBefore);
        }
    }

    /** Returns the offset before which a recovery from a saved checkpoint needs no local files. */
    @SuppressWarnings("ReferenceEquality") // An older checkpoint can have an equal state but fewer tiered segments.
    long obsoleteBefore(LogState saved) {
        Eviction eviction = planned;
        return Math.max(saved.start(), eviction != null && eviction.checkpoint == saved ? eviction.before : 0);
    }
}
