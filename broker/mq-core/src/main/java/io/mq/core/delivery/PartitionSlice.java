package io.mq.core.delivery;

import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.storage.segment.LogSlice;
import java.nio.ByteBuffer;

/**
 * A section of a partition's log that is offered to a subscriber. It consists of whole batches, and the first may begin
 * before {@link #fromOffset}. For a subscriber that receives batches, filtered and expired records have been removed,
 * which leaves gaps in the offsets.
 *
 * @param generation the generation of the assignment under which the slice is sent
 * @param fromOffset the first offset to send, unless it falls into a gap
 * @param deliveryFilter the filter that a {@link MessageSubscriber} applies to each message
 */
public record PartitionSlice(
        Topic topic,
        PartitionId partition,
        long generation,
        long fromOffset,
        LogSlice slice,
        DeliveryAttempts attempts,
        DeliveryFilter deliveryFilter) {

    /**
     * The part of a slice that a subscriber accepted.
     *
     * @param nextOffset the next offset to send
     * @param messages the number of messages sent
     * @param bytes the number of bytes sent
     * @param unreadable the number of malformed messages that were skipped
     */
    public record Taken(long nextOffset, int messages, long bytes, int unreadable) {}

    /**
     * Shortens this slice to the fewest whole batches that contain the given number of messages, but keeps at least one
     * batch. A slice with fewer messages is returned in full.
     */
    public PartitionSlice upTo(long messages) {
        long rest = messages + recordsBefore();
        int batches = 0;
        while (batches < slice.batches().size() && rest > 0) {
            rest -= slice.batches().get(batches).count();
            batches++;
        }
        return new PartitionSlice(
                topic, partition, generation, fromOffset, slice.first(Math.max(1, batches)), attempts, deliveryFilter);
    }

    /**
     * Returns the concatenated batches in their stored format. The buffer is valid only until {@link Subscriber#take}
     * returns.
     */
    public ByteBuffer bytes() {
        return slice.bytes();
    }

    /** Returns the number of records in all batches, including those before {@link #fromOffset}. */
    public int records() {
        int records = 0;
        for (RecordBatch batch : slice.batches()) {
            records += batch.count();
        }
        return records;
    }

    private int recordsBefore() {
        return (int) Math.max(0, fromOffset - slice.batches().get(0).baseOffset());
    }

    public Taken nothing() {
        return new Taken(fromOffset, 0, 0, 0);
    }

    /** Records that the subscriber has accepted the whole slice, and returns the result for {@code Subscriber.take}. */
    public Taken whole() {
        long next = slice.nextOffset();
        attempts.sent(next);
        return new Taken(next, records() - recordsBefore(), slice.sizeInBytes(), 0);
    }
}
