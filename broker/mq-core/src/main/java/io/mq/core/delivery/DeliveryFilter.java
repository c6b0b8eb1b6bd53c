package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.filter.Filter;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LogReader;
import io.mq.core.read.OffsetRecord;
import io.mq.core.state.StateView;
import io.mq.core.storage.segment.LogSlice;
import java.nio.ByteBuffer;

/** Decides which messages a log reader receives at a given time: those that match its filter and have not expired. */
public final class DeliveryFilter {

    private final Topic topic;
    private final Filter filter;
    private final long nowMillis;

    /** The topic's TTL, or {@link Expiry#NEVER} if it has none. */
    private final long ttlMillis;

    public DeliveryFilter(Topic topic, Filter filter, long nowMillis) {
        this.topic = topic;
        this.filter = filter;
        this.nowMillis = nowMillis;
        this.ttlMillis = Expiry.of(topic, 0);
    }

    /**
     * Creates an instance from the current settings of the topic and the group.
     *
     * @param group the consumer group, or the empty string for a reader without a group
     */
    public static DeliveryFilter of(StateView state, Topic topic, String group, long nowMillis) {
        return new DeliveryFilter(
                state.topic(topic.id()).orElse(topic), group.isEmpty() ? Filter.ALL : state.filter(group), nowMillis);
    }

    Topic topic() {
        return topic;
    }

    /** Returns whether every batch must be examined, because the group has a filter or the topic has a TTL. */
    boolean hasFilterOrTopicTtl() {
        return !filter.isAll() || ttlMillis != Expiry.NEVER;
    }

    /** Returns whether the batch has expired under the topic's TTL. */
    boolean hasExpired(RecordBatch batch) {
        return ttlMillis != Expiry.NEVER && batch.appendTimeMillis() + ttlMillis <= nowMillis;
    }

    /**
     * Returns whether any record of the batch can expire. Decompresses the batch, and returns false if it is malformed.
     */
    boolean hasTtl(RecordBatch batch) {
        return BatchRecords.anyMatch(
                batch,
                record -> TtlHeader.mayBeIn(record)
                        && RecordCodec.isRecord(record)
                        && Expiry.of(topic, RecordCodec.decodeCompactly(RecordCodec.withBoundedHeaders(record)), 0)
                                != Expiry.NEVER);
    }

    /** Returns false only if an encoded record has no TTL of its own. */
    public static boolean mayHaveTtl(ByteBuffer record) {
        return TtlHeader.mayBeIn(record);
    }

    /**
     * Returns whether a record matches the filter and has not expired.
     *
     * @throws InvalidBatchException if the record had to be decoded and is malformed
     */
    public boolean admits(RecordBatch batch, OffsetRecord stored, PartitionId partition, int attempt) {
        if (hasExpired(batch)) {
            return false;
        }
        if (filter.isAll() && !TtlHeader.mayBeIn(stored.encoded())) {
            return true;
        }
        Record record = RecordCodec.decodeCompactly(stored.encoded());
        long offset = stored.offset();
        long time = batch.appendTimeMillis();
        return Expiry.of(topic, record, time) > nowMillis
                && filter.matches(record, time, attempt, () -> MessageId.of(partition, offset));
    }

    /**
     * Returns the offset at which to continue reading after a slice, which is normally {@code nextOffset}. If the
     * slice's last batch has expired, the following batches may have expired too, so the log's time index is used to
     * skip them. Only that lookup may block on the disk.
     *
     * @param nextOffset the offset that the reader has reached
     */
    public long resumeAt(LogReader reader, LogSlice slice, long nextOffset) {
        RecordBatch last = slice.batches().getLast();
        return hasExpired(last) ? Math.max(nextOffset, reader.skipOlderThan(nowMillis - ttlMillis + 1)) : nextOffset;
    }
}
