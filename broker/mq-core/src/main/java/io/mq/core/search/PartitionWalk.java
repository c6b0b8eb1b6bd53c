package io.mq.core.search;

import io.mq.batch.RecordBatch;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.message.PartitionId;
import io.mq.core.message.TieredSegment;
import io.mq.core.storage.LogCursor;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Iterates over an offset range of one partition batch by batch, forward or backward. Used by a single search and not
 * thread-safe.
 */
final class PartitionWalk {
    /**
     * How many messages the first backward read steps back. Later reads derive the distance from the actual message
     * sizes.
     */
    private static final int FIRST_STRIDE = 64;

    private final PartitionId partition;
    private final SegmentLog log;
    private final DeliveryContext context;
    private final boolean isBackward;
    private final int readBytes;

    /** The batches that have been read but not yet consumed, in iteration order. */
    private final Deque<RecordBatch> batches = new ArrayDeque<>();

    private Range rest;
    private long stride = FIRST_STRIDE;
    private long rank;

    /** The last tiered segment that was found in the cache, so that its append times are exact; otherwise null. */
    private TieredSegment confirmed;

    private boolean isRankedBySegment;

    PartitionWalk(
            PartitionId partition,
            SegmentLog log,
            DeliveryContext context,
            Direction direction,
            Range range,
            int readBytes) {
        this.partition = partition;
        this.log = log;
        this.context = context;
        this.isBackward = direction == Direction.NEWEST;
        this.readBytes = readBytes;
        this.rest = new Range(Math.max(range.from(), log.start()), Math.min(range.to(), log.end()));
    }

    PartitionId partition() {
        return partition;
    }

    Range rest() {
        return rest;
    }

    /** Returns the sort key for merging partitions by time. The partition with the lowest rank has the next message. */
    long rank() {
        return rank;
    }

    /**
     * Sets {@code rank} from the append time of the next batch, without reading the batch's records. Returns false if
     * no batch remains.
     */
    boolean tryRank() {
        if (rest.size() == 0) {
            return false;
        }
        Optional<TieredSegment> unknown = evictedSegment().filter(segment -> !segment.equals(confirmed));
        isRankedBySegment = unknown.isPresent();
        if (isRankedBySegment) {
            // Rank by the segment's first time in search order, so that it is downloaded before any of its messages is
            // needed.
            rank = isBackward ? -unknown.get().maxTimeMillis() : unknown.get().firstTimeMillis();
            return true;
        }
        OptionalLong time = batches.isEmpty()
                ? log.findAppendTime(nextOffset())
                : OptionalLong.of(batches.element().appendTimeMillis());
        // If the append time is unavailable, sort this partition first. The scan then reads the batch next, and finds
        // out whether it is damaged or deleted.
        rank = time.isEmpty() ? Long.MIN_VALUE : (isBackward ? -1 : 1) * time.getAsLong();
        return true;
    }

    /** Returns the segment of the next message, if it must be read through the segment cache. */
    Optional<TieredSegment> evictedSegment() {
        return rest.size() == 0 ? Optional.empty() : DownloadWaits.findEvicted(log, nextOffset());
    }

    boolean isRankedBySegment() {
        return isRankedBySegment;
    }

    /** Makes sure that the next message's segment is cached, so that {@link #tryRank} can rank single batches. */
    void confirmSegment() throws IOException {
        try {
            var unused = log.read(new LogCursor(nextOffset()), 1);
            confirmed = evictedSegment().orElse(null);
        } catch (OffsetOutOfRangeException e) {
            skipDeleted(e);
        }
    }

    private void skipDeleted(OffsetOutOfRangeException e) {
        rest = new Range(Math.max(rest.from(), e.start()), Math.min(rest.to(), e.end()));
    }

    private long nextOffset() {
        return isBackward ? rest.to() - 1 : rest.from();
    }

    boolean isWithin(RecordBatch batch) {
        return rest.size() > 0 && batch.baseOffset() <= nextOffset() && nextOffset() < batch.nextOffset();
    }

    long takeOffset() {
        long offset = nextOffset();
        rest = isBackward ? new Range(rest.from(), offset) : new Range(offset + 1, rest.to());
        return offset;
    }

    /** Returns the batch that contains the next offset, or empty if retention has just deleted it. */
    Optional<RecordBatch> takeBatch() throws IOException {
        try {
            if (batches.isEmpty()) {
                read();
            }
            return Optional.of(batches.remove());
        } catch (OffsetOutOfRangeException e) {
            skipDeleted(e);
            return Optional.empty();
        }
    }

    private void read() throws IOException, OffsetOutOfRangeException {
        LogSlice slice = isBackward
                ? lastSlice()
                : context.batches()
                        .read(partition, log, new LogCursor(rest.from()), readBytes, ByteBuffer::allocate, true);
        context.decryptor().decrypt(partition, log, slice, ByteBuffer::allocate).batches().stream()
                .filter(batch -> batch.baseOffset() < rest.to())
                .forEach(isBackward ? batches::addFirst : batches::addLast);
    }

    /**
     * Reads the last batches of the remaining range, for a backward search. A log can only be read forward, so this
     * method estimates a start offset from which one read reaches the end of the range. If the read falls short, it
     * retries from an offset at least halfway closer to the end.
     */
    private LogSlice lastSlice() throws IOException, OffsetOutOfRangeException {
        Optional<LogSlice> piece = context.batches().findPiece(partition, rest.to() - 1);
        if (piece.isPresent()) {
            return piece.get();
        }
        // Do not step back into an earlier tiered segment, which the search may never need.
        long floor = log.tier()
                .find(nextOffset())
                .map(TieredSegment::baseOffset)
                .orElseGet(() -> Math.min(log.tier().end(), nextOffset()));
        long from = Math.max(Math.max(rest.from(), floor), rest.to() - stride);
        LogSlice slice = log.read(new LogCursor(from), readBytes);
        while (slice.nextOffset() < rest.to()) {
            from = Math.max(slice.nextOffset(), from + (rest.to() - from) / 2);
            slice = log.read(new LogCursor(from), readBytes);
        }
        for (RecordBatch batch : slice.batches()) {
            context.batches().loadBefore(partition, log, batch, rest.to());
        }
        long messages = slice.nextOffset() - slice.batches().get(0).baseOffset();
        // Estimate how many messages the next read should step back. Aim for only three quarters of readBytes, because
        // earlier messages may be larger.
        stride = slice.batches().size() == 1 && slice.sizeInBytes() > readBytes / 2
                ? 1
                : Math.max(1, messages * readBytes * 3 / 4 / slice.sizeInBytes());
        return slice;
    }
}
