package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.LogReader;
import io.mq.core.read.ReadResult;
import io.mq.core.read.ReadSlice;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentNotCachedException;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSlice;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Reads one partition for one subscription. Only the subscription's serialized tasks may use it, except for
 * {@link #position} and {@link #isAtEnd}, which are thread-safe.
 */
final class PartitionReader implements SubscriberAssignment {

    /** The minimum value of {@link #cutBatchesMax}, used for a subscriber that accepts few messages at a time. */
    private static final int CUT_BATCHES_MIN = 16;

    private final StateView state;

    /** The consumer group, or the empty string for a reader without a group. */
    private final String group;

    private final Topic topic;
    private final PartitionId partition;
    private final long generation;
    private final SegmentLog log;
    private final LogCursor cursor;
    private final DeliveryAttempts attempts;

    private Runnable waker = () -> {};
    private BooleanSupplier isOutdated = () -> false;
    private LongConsumer onSent = next -> {};

    /** Whether {@link #waker} is registered to be called on the next append. */
    private volatile boolean isWaiting;

    /** Whether the next batch is being downloaded from tiered storage. */
    private volatile boolean isDownloading;

    /** The next offset to be sent. */
    private volatile long position;

    /**
     * The offset after the last batch that the subscriber accepted; initially the start offset. The next slice reports
     * this as its {@code fromOffset}, even if the records there were filtered out. Filtering therefore leaves no gap
     * between responses, and a client can interpret a gap as a seek.
     */
    private long sentUpTo;

    /**
     * The maximum number of batches that {@code BatchCutter} may produce from one read. The value follows the number of
     * messages that the subscriber last accepted, to avoid building batches that the subscriber has no credit for.
     */
    private int cutBatchesMax = CUT_BATCHES_MIN;

    /**
     * Whether the last read had to check its records one by one. If so, the next read goes through {@code BatchCache},
     * so that a large batch is not decompressed again for each read.
     */
    private boolean isFiltering;

    PartitionReader(
            StateView state,
            String group,
            Topic topic,
            PartitionId partition,
            long generation,
            SegmentLog log,
            long offset,
            DeliveryAttempts attempts) {
        this.state = state;
        this.group = group;
        this.topic = topic;
        this.partition = partition;
        this.generation = generation;
        this.log = log;
        this.cursor = new LogCursor(offset);
        this.position = offset;
        this.sentUpTo = offset;
        this.attempts = attempts;
        attempts.begin(offset);
    }

    @Override
    public PartitionId partition() {
        return partition;
    }

    @Override
    public Topic topic() {
        return topic;
    }

    @Override
    public long generation() {
        return generation;
    }

    /** Returns the offset that the partition's next message will get. */
    long end() {
        return log.end();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public List<DeliveryAttempts.Run> earlier() {
        return attempts.earlier();
    }

    @Override
    public void fetchedUpTo(long nextOffset) {
        if (nextOffset > position) {
            position = nextOffset;
            attempts.sent(nextOffset);
        }
    }

    boolean isAtEnd() {
        return position >= log.end() || isOutdated.getAsBoolean();
    }

    /** Sets a condition that marks this reader as outdated. While the condition is true, the reader sends nothing. */
    PartitionReader until(BooleanSupplier outdated) {
        isOutdated = outdated;
        return this;
    }

    /** Sets a listener that receives the next offset after each send. */
    PartitionReader withSendListener(LongConsumer listener) {
        onSent = listener;
        return this;
    }

    /** Sets the action to run when messages are appended after this reader has reached the log end. */
    void onAppend(Runnable action) {
        waker = () -> {
            isWaiting = false;
            action.run();
        };
    }

    /** Returns whether there is nothing to read. If so, the reader is registered to be woken by the next append. */
    boolean reachedEnd(AppendWaiters waiters) {
        if (!isAtEnd()) {
            return false;
        }
        if (!isWaiting) {
            isWaiting = true;
            waiters.add(partition, waker);
        }
        return isAtEnd();
    }

    boolean isDownloading() {
        return isDownloading;
    }

    boolean isGroupPaused(InstantSource clock) {
        return state.settings(group).limits().activePause(clock).isPresent();
    }

    /** Suspends this reader after a cache miss, and runs {@code onResumed} when it should read again. */
    private void awaitDownload(SegmentNotCachedException miss, Runnable onResumed) {
        isDownloading = true;
        var _ = DownloadWaits.untilNextAttempt(miss).thenRun(() -> {
            isDownloading = false;
            onResumed.run();
        });
    }

    void stopWaiting(AppendWaiters waiters) {
        waiters.remove(partition, waker);
    }

    /**
     * Reads once and sends as much as the subscriber accepts. May block on the disk.
     *
     * @param onDownloaded runs when the reader can continue, if it has to wait for a download
     * @return the number of messages sent or skipped
     * @throws BrokerException if stored data cannot be read or fails its checksum
     */
    int sendSome(Subscriber subscriber, DeliveryContext context, Runnable onDownloaded) {
        DeliveryFilter deliveryFilter = deliveryFilter(context);
        int bytesMax = Math.min(
                subscriber.readBytesMax(),
                deliveryFilter.hasFilterOrTopicTtl() ? BatchCutter.EXAMINED_BYTES_MAX : Integer.MAX_VALUE);
        LogReader reader = reader(subscriber, context);
        ReadResult<ReadSlice> read = reader.read(cursor, bytesMax, largeBatches(subscriber, deliveryFilter));
        if (read instanceof ReadResult.Downloading<ReadSlice> downloading) {
            awaitDownload(downloading.miss(), onDownloaded);
            return 0;
        }
        if (read instanceof ReadResult.Deleted<ReadSlice> deleted) {
            long start = deleted.range().start();
            cursor.moveTo(start);
            position = start;
            sentUpTo = start;
            return 0;
        }
        return send(reader, read.orThrow(), deliveryFilter, subscriber, context);
    }

    private LargeBatches largeBatches(Subscriber subscriber, DeliveryFilter deliveryFilter) {
        if (subscriber instanceof MessageSubscriber) {
            return LargeBatches.SPLIT;
        }
        return isFiltering || deliveryFilter.hasFilterOrTopicTtl() ? LargeBatches.SPLIT_IF_RESUMED : LargeBatches.WHOLE;
    }

    /**
     * Sends as much from the tail cache as the subscriber accepts. Never blocks on the disk.
     *
     * @return the number of messages sent or skipped. Empty if the next batch is not cached. Also empty if the batch
     *     needs filtering or splitting, which may take too long for an I/O thread.
     * @throws BrokerException if a batch cannot be decrypted
     */
    OptionalInt sendNewest(Subscriber subscriber, DeliveryContext context) {
        DeliveryFilter deliveryFilter = deliveryFilter(context);
        if (deliveryFilter.hasFilterOrTopicTtl()) {
            return OptionalInt.empty();
        }
        LogReader reader = reader(subscriber, context);
        ReadSlice slice = reader.readTail(
                cursor,
                subscriber.readBytesMax(),
                stored -> subscriber instanceof MessageSubscriber
                        || !BatchCutter.isKnownWithoutTtl(log.withoutTtl(), stored)
                        || BatchCutter.hasTrimmedRecords(stored, log.start()));
        return slice.decrypted().isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of(send(reader, slice, deliveryFilter, subscriber, context));
    }

    private DeliveryFilter deliveryFilter(DeliveryContext context) {
        return DeliveryFilter.of(state, topic, group, context.clock().millis());
    }

    private LogReader reader(Subscriber subscriber, DeliveryContext context) {
        return subscriber.keepsBytes()
                ? context.readers().of(partition, log)
                : context.readers().of(partition, log, context.readBuffers(), context.decryptionBuffers());
    }

    private int send(
            LogReader reader,
            ReadSlice slice,
            DeliveryFilter deliveryFilter,
            Subscriber subscriber,
            DeliveryContext context) {
        LogSlice decrypted = slice.decrypted();
        if (decrypted.isEmpty()) {
            return 0;
        }
        long from = cursor.nextOffset();
        long next = subscriber instanceof MessageSubscriber
                ? offer(decrypted, from, deliveryFilter, subscriber, context).nextOffset()
                : offerBatches(decrypted, deliveryFilter, subscriber, context);
        slice.advance(cursor, next);
        long unexpired = deliveryFilter.resumeAt(reader, decrypted, next);
        if (unexpired > next) {
            cursor.moveTo(unexpired);
        }
        position = unexpired;
        onSent.accept(unexpired);
        // Compaction can leave gaps of billions of offsets.
        return (int) Math.min(Integer.MAX_VALUE, next - from);
    }

    /** Filters the batches, offers them to the subscriber, and returns the offset at which to continue. */
    private long offerBatches(
            LogSlice decrypted, DeliveryFilter deliveryFilter, Subscriber subscriber, DeliveryContext context) {
        long from = cursor.nextOffset();
        BatchCutter.Cut cut = new BatchCutter(
                        deliveryFilter, partition, log, attempts, subscriber.readBytesMax(), cutBatchesMax)
                .cut(decrypted, from);
        isFiltering = cut.isFiltered();
        if (cut.slice().isEmpty()) {
            return cut.nextOffset();
        }
        PartitionSlice.Taken taken = offer(cut.slice(), sentUpTo, deliveryFilter, subscriber, context);
        sentUpTo = taken.nextOffset();
        cutBatchesMax = Math.max(CUT_BATCHES_MIN, 2 * taken.messages());
        return sentUpTo == cut.slice().nextOffset() ? cut.nextOffset() : Math.max(from, sentUpTo);
    }

    private PartitionSlice.Taken offer(
            LogSlice slice, long from, DeliveryFilter deliveryFilter, Subscriber subscriber, DeliveryContext context) {
        PartitionSlice.Taken taken = subscriber.take(
                new PartitionSlice(topic, partition, generation, from, slice, attempts, deliveryFilter));
        if (taken.unreadable() > 0) {
            context.listener().skippedUnreadable(topic, taken.unreadable());
        }
        if (taken.messages() > 0) {
            long delayMillis = context.clock().millis() - slice.batches().get(0).appendTimeMillis();
            // Clamp the delay to 0, because it can be negative if the clock was set back.
            context.listener().delivered(topic, taken.messages(), taken.bytes(), Math.max(0, delayMillis));
        }
        return taken;
    }
}
