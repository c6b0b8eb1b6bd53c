package io.mq.client;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.client.internal.support.Errors;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;

/**
 * Consecutive messages from one stored batch, as returned by {@link Consumer#pollBatches}. Message objects are created
 * only during iteration, and {@link #encoded} gives access to the bytes without creating message objects.
 *
 * <p>A batch from another client library may contain malformed records. The iterator skips them, but {@link #encoded}
 * and {@link #count} include them.
 *
 * <p>Immutable and thread-safe.
 */
public final class ConsumedBatch implements Iterable<ConsumedMessage> {

    private final TopicPartition partition;
    private final long offset;
    private final Instant timestamp;
    private final int sizeInBytes;
    private final List<ByteBuffer> records;

    private ConsumedBatch(
            TopicPartition partition, long offset, Instant timestamp, int sizeInBytes, List<ByteBuffer> records) {
        this.partition = partition;
        this.offset = offset;
        this.timestamp = timestamp;
        this.sizeInBytes = sizeInBytes;
        this.records = records;
    }

    /**
     * Verifies the batch's checksums and decompresses its records.
     *
     * @param from the offset of the first message to include. It must not exceed {@code batch.nextOffset()}.
     * @throws MqException if a checksum does not match
     * @throws InvalidBatchException if the checksums match but the records are malformed. The producer sent them that
     *     way, so fetching the batch again does not help.
     * @hidden for internal use only
     */
    public static ConsumedBatch open(TopicPartition partition, RecordBatch batch, long from) {
        batch.damage().ifPresent(damage -> {
            throw Errors.corrupt(partition, damage);
        });
        List<ByteBuffer> records = batch.records();
        int skipped = Math.toIntExact(Math.max(0, from - batch.baseOffset()));
        return new ConsumedBatch(
                partition,
                batch.baseOffset() + skipped,
                Instant.ofEpochMilli(batch.appendTimeMillis()),
                batch.sizeInBytes(),
                records.subList(skipped, records.size()));
    }

    /**
     * Returns the messages from offset {@code from} (inclusive) to offset {@code to} (exclusive).
     *
     * @hidden for internal use only
     */
    public ConsumedBatch part(long from, long to) {
        return from == offset && to == nextOffset()
                ? this
                : new ConsumedBatch(
                        partition, from, timestamp, sizeInBytes, records.subList((int) (from - offset), (int)
                                (to - offset)));
    }

    public TopicPartition partition() {
        return partition;
    }

    /** Returns the offset of the first message. */
    public long offset() {
        return offset;
    }

    /** Returns the offset after the last message. Commit this offset once the whole batch is processed. */
    public long nextOffset() {
        return offset + records.size();
    }

    /** Returns the number of messages, including malformed ones that the iterator skips. */
    public int count() {
        return records.size();
    }

    /** Returns the size of the whole stored batch, even if this object contains only part of it. */
    public int sizeInBytes() {
        return sizeInBytes;
    }

    /** Returns the time at which the broker received the batch. */
    public Instant timestamp() {
        return timestamp;
    }

    /** Returns each message as an encoded {@code mq.Record}, which {@link io.mq.batch.RecordCodec#decode} can read. */
    public List<ByteBuffer> encoded() {
        return records;
    }

    /**
     * Returns the offset of the first well-formed record at or after {@code from}, or {@link #nextOffset} if there is
     * none.
     */
    private long messageFrom(long from) {
        long at = from;
        while (at < nextOffset() && !RecordCodec.isRecord(records.get((int) (at - offset)))) {
            at++;
        }
        return at;
    }

    private ConsumedMessage message(long at) {
        return new ConsumedMessage(this, at, records.get((int) (at - offset)));
    }

    @Override
    public Iterator<ConsumedMessage> iterator() {
        return new Iterator<>() {
            private long next = messageFrom(offset);

            @Override
            public boolean hasNext() {
                return next < nextOffset();
            }

            @Override
            public ConsumedMessage next() {
                if (!hasNext()) {
                    throw new java.util.NoSuchElementException("the batch ends before " + next);
                }
                long at = next;
                next = messageFrom(at + 1);
                return message(at);
            }
        };
    }
}
