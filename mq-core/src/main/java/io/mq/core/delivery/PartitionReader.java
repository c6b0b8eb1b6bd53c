package io.mq.core.delivery;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.LogCursor;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/**
 * Reads one partition for one subscription. Confined to the subscription's runs, except
 * {@link #position} and {@link #isAtEnd}.
 */
final class PartitionReader implements Tenure {

    /** How many batches are cut at a time for a subscriber that has been taking few. */
    private static final int CUT_BATCHES_MIN = 16;

    private final StateView state;

    /** Empty for a reader without one. */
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

    /** Whether {@link #waker} is among the waiters. */
    private volatile boolean isWaiting;

    /** The next offset to be sent. */
    private volatile long position;

    /**
     * Where the batches that were sent last have ended, or else the assignment began. The next ones say that they follow
     * from here, whatever was left out between: a client knows by that where a seek has taken effect.
     */
    private long sentUpTo;

    /** Follows what the subscriber takes, so that little is cut in vain for one with little credit. */
    private int cutBatchesMax = CUT_BATCHES_MIN;

    /** Whether the last batches had to be sifted: a large one is then taken from the cache, and not decompressed for each cut. */
    private boolean isSifting;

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

    /** The offset that the partition's next message gets. */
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
    public void fed(long nextOffset) {
        if (nextOffset > position) {
            position = nextOffset;
            attempts.sent(nextOffset);
        }
    }

    boolean isAtEnd() {
        return position >= log.end() || isOutdated.getAsBoolean();
    }

    /** Has nothing more sent once this is true. */
    PartitionReader until(BooleanSupplier outdated) {
        isOutdated = outdated;
        return this;
    }

    /** Has somebody told the next offset whenever messages were sent. */
    PartitionReader telling(LongConsumer listener) {
        onSent = listener;
        return this;
    }

    /** Says what to do when the partition has grown after its end was reached. */
    void onGrowth(Runnable action) {
        waker = () -> {
            isWaiting = false;
            action.run();
        };
    }

    /** Whether there is nothing to read; then, growth will be noticed. */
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

    void stopWaiting(AppendWaiters waiters) {
        waiters.remove(partition, waker);
    }

    /**
     * Sends what one read yields, as far as the subscriber takes it; may wait for the disk.
     *
     * @return how many messages were sent or left out
     * @throws IOException where stored bytes cannot be read or fail their check
     */
    int sendSome(Subscriber subscriber, DeliveryContext context) throws IOException {
        try {
            IntFunction<ByteBuffer> buffers = buffers(subscriber, context.readBuffers());
            Sieve sieve = sieve(context);
            int bytesMax = Math.min(
                    subscriber.readBytesMax(), sieve.isFine() ? BatchCutter.EXAMINED_BYTES_MAX : Integer.MAX_VALUE);
            boolean takesMessages = subscriber instanceof MessageSubscriber;
            LogSlice slice = takesMessages || isSifting || sieve.isFine()
                    ? context.batches().read(partition, log, cursor, bytesMax, buffers, !takesMessages)
                    : log.read(cursor, bytesMax, buffers);
            return send(slice, sieve, subscriber, context);
        } catch (OffsetOutOfRangeException e) {
            // Retention has overtaken this reader; what is gone is gone for everyone.
            cursor.moveTo(e.start());
            position = e.start();
            sentUpTo = e.start();
            return 0;
        }
    }

    /**
     * Sends what is in memory, as far as the subscriber takes it; never waits for the disk.
     *
     * @return how many messages were sent or left out; empty where what comes next is not in memory, or has to be
     *     sifted or split, which may take too long for the thread of a socket
     * @throws IOException where stored bytes fail their check
     */
    OptionalInt sendNewest(Subscriber subscriber, DeliveryContext context) throws IOException {
        Sieve sieve = sieve(context);
        if (sieve.isFine()) {
            return OptionalInt.empty();
        }
        IntFunction<ByteBuffer> buffers = buffers(subscriber, context.readBuffers());
        LogSlice slice = log.readTail(cursor, subscriber.readBytesMax(), buffers);
        if (subscriber instanceof MessageSubscriber || !BatchCutter.isKnownWithoutTtl(log.withoutTtl(), slice)) {
            slice = BatchCache.smallBatchesOf(slice, subscriber.readBytesMax());
        }
        return slice.isEmpty() ? OptionalInt.empty() : OptionalInt.of(send(slice, sieve, subscriber, context));
    }

    private Sieve sieve(DeliveryContext context) {
        return Sieve.of(state, topic, group, context.clock().millis());
    }

    private static IntFunction<ByteBuffer> buffers(Subscriber subscriber, ReadBuffers reused) {
        return subscriber.keepsBytes() ? ByteBuffer::allocate : reused;
    }

    private int send(LogSlice slice, Sieve sieve, Subscriber subscriber, DeliveryContext context) throws IOException {
        if (slice.isEmpty()) {
            return 0;
        }
        LogSlice opened = context.opener().open(partition, log, slice, buffers(subscriber, context.openedBuffers()));
        long from = cursor.nextOffset();
        long next = subscriber instanceof MessageSubscriber
                ? offer(opened, from, sieve, subscriber, context).nextOffset()
                : offerBatches(opened, sieve, subscriber, context);
        cursor.moveTo(next, slice, slice.bytesBefore(next));
        long unexpired = sieve.resumeAt(log, slice, next);
        if (unexpired > next) {
            cursor.moveTo(unexpired);
        }
        position = unexpired;
        onSent.accept(unexpired);
        return (int) (next - from);
    }

    /** @return the offset to go on at */
    private long offerBatches(LogSlice opened, Sieve sieve, Subscriber subscriber, DeliveryContext context) {
        long from = cursor.nextOffset();
        BatchCutter.Cut cut = new BatchCutter(sieve, partition, log, attempts, subscriber.readBytesMax(), cutBatchesMax)
                .cut(opened, from);
        isSifting = cut.isSifted();
        if (cut.slice().isEmpty()) {
            return cut.nextOffset();
        }
        PartitionSlice.Taken taken = offer(cut.slice(), sentUpTo, sieve, subscriber, context);
        sentUpTo = taken.nextOffset();
        cutBatchesMax = Math.max(CUT_BATCHES_MIN, 2 * taken.messages());
        return sentUpTo == cut.slice().nextOffset() ? cut.nextOffset() : Math.max(from, sentUpTo);
    }

    private PartitionSlice.Taken offer(
            LogSlice slice, long from, Sieve sieve, Subscriber subscriber, DeliveryContext context) {
        PartitionSlice.Taken taken =
                subscriber.take(new PartitionSlice(topic, partition, generation, from, slice, attempts, sieve));
        if (taken.unreadable() > 0) {
            context.listener().passedOver(topic, taken.unreadable());
        }
        if (taken.messages() > 0) {
            long delayMillis = context.clock().millis() - slice.batches().get(0).appendTimeMillis();
            // The clock may have gone back since.
            context.listener().delivered(topic, taken.messages(), taken.bytes(), Math.max(0, delayMillis));
        }
        return taken;
    }
}
