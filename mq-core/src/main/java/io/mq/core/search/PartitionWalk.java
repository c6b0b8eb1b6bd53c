package io.mq.core.search;

import io.mq.batch.RecordBatch;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.message.PartitionId;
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

/** Goes through a range of one partition, batch by batch, in either direction. Confined to its search. */
final class PartitionWalk {
    /** A guess at how many messages a read holds, until one has shown their size. */
    private static final int FIRST_STRIDE = 64;

    private final PartitionId partition;
    private final SegmentLog log;
    private final DeliveryContext context;
    private final boolean isBackward;
    private final int readBytes;

    /** Read and not yet taken, the next one first. */
    private final Deque<RecordBatch> batches = new ArrayDeque<>();

    private Range rest;
    private long stride = FIRST_STRIDE;
    private long rank;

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

    /** The walk with the lowest rank has the next message of the topic. */
    long rank() {
        return rank;
    }

    /** Ranks the next batch by its header alone, and answers whether there is one. */
    boolean tryRank() {
        if (rest.size() == 0) {
            return false;
        }
        OptionalLong time = batches.isEmpty()
                ? log.findAppendTime(nextOffset())
                : OptionalLong.of(batches.element().appendTimeMillis());
        // A batch without a time goes first: reading it tells what is wrong.
        rank = time.isEmpty() ? Long.MIN_VALUE : (isBackward ? -1 : 1) * time.getAsLong();
        return true;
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

    /** The batch with the next offset; empty where retention has just taken what was to be read. */
    Optional<RecordBatch> takeBatch() throws IOException {
        try {
            if (batches.isEmpty()) {
                read();
            }
            return Optional.of(batches.remove());
        } catch (OffsetOutOfRangeException e) {
            rest = new Range(Math.max(rest.from(), e.start()), Math.min(rest.to(), e.end()));
            return Optional.empty();
        }
    }

    private void read() throws IOException, OffsetOutOfRangeException {
        LogSlice slice = isBackward
                ? lastSlice()
                : context.batches()
                        .read(partition, log, new LogCursor(rest.from()), readBytes, ByteBuffer::allocate, true);
        context.opener().open(partition, log, slice, ByteBuffer::allocate).batches().stream()
                .filter(batch -> batch.baseOffset() < rest.to())
                .forEach(isBackward ? batches::addFirst : batches::addLast);
    }

    /** A log is read forward only, so this guesses where to begin, and halves the distance while a read falls short. */
    private LogSlice lastSlice() throws IOException, OffsetOutOfRangeException {
        Optional<LogSlice> piece = context.batches().findPiece(partition, rest.to() - 1);
        if (piece.isPresent()) {
            return piece.get();
        }
        long from = Math.max(rest.from(), rest.to() - stride);
        LogSlice slice = log.read(new LogCursor(from), readBytes);
        while (slice.nextOffset() < rest.to()) {
            from = Math.max(slice.nextOffset(), from + (rest.to() - from) / 2);
            slice = log.read(new LogCursor(from), readBytes);
        }
        for (RecordBatch batch : slice.batches()) {
            context.batches().loadBefore(partition, log, batch, rest.to());
        }
        long messages = slice.nextOffset() - slice.batches().get(0).baseOffset();
        // The next read aims at three quarters of its room, since messages differ in size.
        stride = slice.batches().size() == 1 && slice.sizeInBytes() > readBytes / 2
                ? 1
                : Math.max(1, messages * readBytes * 3 / 4 / slice.sizeInBytes());
        return slice;
    }
}
