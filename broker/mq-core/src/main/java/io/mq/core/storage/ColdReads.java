package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Reads the segments of one log that are only in the object store, through the {@link SegmentCache}. Reads throw
 * {@code SegmentNotCachedException} instead of waiting for a download. Thread-safe.
 */
final class ColdReads {

    /** Two downloads in parallel hide the store's latency, without letting one reader occupy all download threads. */
    private static final int READ_AHEAD_SEGMENTS = 2;

    /** A search looks up both ends of its time range. */
    private static final int LOOKUPS_MAX = 2;

    private final LogStorage storage;
    private final SegmentList local;
    private final LogTier tier;

    /**
     * The results of the latest lookups by time. A seek across many partitions is retried after each download. Without
     * these results it would need all their segments in the cache at once, and might never finish.
     */
    private volatile List<Lookup> lookups = List.of();

    private record Lookup(TieredSegment segment, long timeMillis, long offset) {}

    ColdReads(LogStorage storage, SegmentList local, LogTier tier) {
        this.storage = storage;
        this.local = local;
        this.tier = tier;
    }

    /**
     * Returns the tiered segment that contains an offset, unless it has a local copy.
     *
     * @param nearest the result of {@link SegmentList#segmentFor} for the offset
     */
    Optional<TieredSegment> find(long offset, LogSegment nearest) {
        return tier.find(offset).filter(tiered -> tiered.baseOffset() != nearest.baseOffset());
    }

    LogSlice read(TieredSegment tiered, LogCursor cursor, int bytesMax, IntFunction<ByteBuffer> buffers) {
        return cache().use(tiered, entry -> {
            LogSlice slice = read(entry.segment(), cursor, bytesMax, buffers);
            if (entry.recordRead(cursor.nextOffset(), slice)) {
                readAhead(tiered.endOffset(), READ_AHEAD_SEGMENTS);
            }
            return slice;
        });
    }

    private static LogSlice read(LogSegment segment, LogCursor cursor, int bytesMax, IntFunction<ByteBuffer> buffers)
            throws IOException {
        try {
            LogSlice slice = segment.read(cursor, bytesMax, buffers);
            if (slice.isEmpty()) {
                throw SegmentLog.notFound(segment, cursor.nextOffset());
            }
            return slice;
        } catch (CorruptFileException e) {
            // The cursor's position may come from a local copy that was encrypted after the upload.
            if (cursor.clearCachedPosition()) {
                return read(segment, cursor, bytesMax, buffers);
            }
            throw e;
        }
    }

    private void readAhead(long offset, int count) {
        if (count > 0) {
            find(offset, local.segmentFor(offset)).ifPresent(next -> {
                cache().readAhead(next);
                readAhead(next.endOffset(), count - 1);
            });
        }
    }

    /** Returns the first offset appended at or after a time, which must not be later than the segment's latest time. */
    long offsetAtTime(TieredSegment tiered, long timeMillis) {
        if (tiered.firstTimeMillis() >= timeMillis) {
            return tiered.baseOffset();
        }
        List<Lookup> known = lookups;
        for (Lookup lookup : known) {
            if (lookup.timeMillis == timeMillis && lookup.segment.equals(tiered)) {
                return lookup.offset;
            }
        }
        long offset = cache().use(tiered, entry -> {
            entry.recordLookup();
            return entry.segment().offsetAtTime(timeMillis);
        });
        lookups = Stream.concat(Stream.of(new Lookup(tiered, timeMillis, offset)), known.stream())
                .limit(LOOKUPS_MAX)
                .toList();
        return offset;
    }

    /** Returns -1 if no batch from an offset on may have a timestamp of at least this time. */
    long offsetAtCreateTime(TieredSegment tiered, long timeMillis, long fromOffset) {
        return cache().use(tiered, entry -> {
            entry.recordLookup();
            return entry.segment().offsetAtCreateTime(timeMillis, fromOffset, tiered.endOffset());
        });
    }

    /** Returns a record's append time if its segment is cached, and otherwise an estimate. Starts no download. */
    long appendTime(TieredSegment tiered, long offset) {
        return Optional.ofNullable(storage.cache().get())
                .flatMap(cache -> cache.peek(tiered, entry -> entry.segment().findAppendTime(offset)))
                .orElse(OptionalLong.empty())
                .orElse(tiered.estimateAppendTime(offset));
    }

    private SegmentCache cache() {
        SegmentCache cache = storage.cache().get();
        if (cache == null) {
            throw SegmentCache.failedRead("this node has no object store; set mq.store.url and restart it");
        }
        return cache;
    }
}
