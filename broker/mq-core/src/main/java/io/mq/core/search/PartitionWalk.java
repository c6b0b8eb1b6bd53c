package io.mq.core.search;

import io.mq.batch.RecordBatch;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.BrokerException;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.read.BackwardReader;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.LogReader;
import io.mq.core.read.ReadResult;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.LogSlice;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Iterates over an offset range of one partition batch by batch, forward or backward. Used by a single search and not
 * thread-safe.
 */
final class PartitionWalk {
    private final PartitionId partition;
    private final SegmentLog log;
    private final LogReader reader;
    private final BackwardReader backwardReader;
    private final boolean isBackward;
    private final int readBytes;

    /** The batches that have been read but not yet consumed, in iteration order. */
    private final Deque<RecordBatch> batches = new ArrayDeque<>();

    private Range rest;
    private long rank;

    /** The last tiered segment that was found in the cache, so that its append times are exact; otherwise null. */
    private TieredSegment confirmed;

    private boolean isRankedBySegment;
    private boolean hasSkippedDeleted;

    PartitionWalk(
            PartitionId partition,
            SegmentLog log,
            DeliveryContext context,
            Direction direction,
            Range range,
            int readBytes) {
        this.partition = partition;
        this.log = log;
        this.reader = context.readers().of(partition, log);
        this.backwardReader = reader.backward(readBytes);
        this.isBackward = direction == Direction.NEWEST;
        this.readBytes = readBytes;
        this.rest = new Range(Math.max(range.from(), log.start()), Math.min(range.to(), log.end()));
        this.hasSkippedDeleted = range.size() > 0 && rest.from() > range.from();
    }

    /** Returns whether offsets of the range were deleted before the walk reached them. */
    boolean hasSkippedDeleted() {
        return hasSkippedDeleted;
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
                ? log.times().findAppendTime(nextOffset())
                : OptionalLong.of(batches.element().appendTimeMillis());
        // If the append time is unavailable, sort this partition first. The scan then reads the batch next, and finds
        // out whether it is damaged or deleted.
        rank = time.isEmpty() ? Long.MIN_VALUE : (isBackward ? -1 : 1) * time.getAsLong();
        return true;
    }

    /** Returns the segment of the next message, if it must be read through the segment cache. */
    Optional<TieredSegment> evictedSegment() {
        return rest.size() == 0 ? Optional.empty() : log.tier().findEvicted(nextOffset());
    }

    boolean isRankedBySegment() {
        return isRankedBySegment;
    }

    /** Makes sure that the next message's segment is cached, so that {@link #tryRank} can rank single batches. */
    ReadResult<?> confirmSegment() {
        ReadResult<Boolean> probed = reader.probe(nextOffset());
        if (probed instanceof ReadResult.Found) {
            confirmed = evictedSegment().orElse(null);
        }
        return skipIfGone(probed);
    }

    private long nextOffset() {
        return isBackward ? rest.to() - 1 : rest.from();
    }

    /**
     * Moves past the next record of the batch that {@link #takeBatch} returned, and returns the record's offset. If no
     * record is left within the range, moves past the batch instead.
     */
    OptionalLong takeOffset(RecordBatch batch, BatchRecords records) {
        long offset = isBackward ? records.floor(nextOffset()) : records.ceiling(nextOffset());
        boolean isFound = rest.from() <= offset && offset < rest.to();
        if (isBackward) {
            rest = new Range(rest.from(), isFound ? offset : Math.max(rest.from(), batch.baseOffset()));
        } else {
            rest = new Range(isFound ? offset + 1 : Math.min(rest.to(), batch.nextOffset()), rest.to());
        }
        return isFound ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    /** Returns the batch that contains the next offset. Moves past offsets that are deleted or declared lost. */
    ReadResult<RecordBatch> takeBatch() {
        if (!batches.isEmpty()) {
            return new ReadResult.Found<>(batches.remove());
        }
        ReadResult<LogSlice> read = isBackward
                ? backwardReader.readLast(rest.from(), rest.to())
                : reader.read(rest.from(), readBytes, LargeBatches.SPLIT_IF_RESUMED);
        return skipIfGone(read).map(slice -> {
            slice.batches().stream()
                    .filter(batch -> batch.baseOffset() < rest.to())
                    .forEach(isBackward ? batches::addFirst : batches::addLast);
            return batches.remove();
        });
    }

    private <T> ReadResult<T> skipIfGone(ReadResult<T> read) {
        if (read instanceof ReadResult.Deleted<T> deleted) {
            hasSkippedDeleted = true;
            rest = new Range(
                    Math.max(rest.from(), deleted.range().start()),
                    Math.min(rest.to(), deleted.range().end()));
        } else if (read instanceof ReadResult.Damaged<T> damaged
                && damaged.cause() instanceof CorruptFileException corrupt
                && corrupt.isKnownGap()) {
            skipGap();
            return new ReadResult.NoRecord<>();
        }
        return read;
    }

    private void skipGap() {
        rest = isBackward
                ? new Range(rest.from(), Math.max(rest.from(), log.tier().startOfGap(nextOffset())))
                : new Range(Math.min(rest.to(), log.damage().skip(nextOffset())), rest.to());
    }

    /** Adds the damaged offsets to the error of a failed read, so that the client can search around them. */
    BrokerException unreadable(ReadResult.Damaged<?> damaged) {
        return damaged.report().atOffsets(nextOffset(), log.damage().skip(nextOffset()));
    }
}
