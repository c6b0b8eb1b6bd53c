package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.filter.Filter;
import io.mq.core.message.Expiry;
import io.mq.core.message.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.LogSlice;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Which messages a reader of the log is given at one moment: those that match its filter and have not expired. */
public final class Sieve {

    private final Topic topic;
    private final Filter filter;
    private final long nowMillis;

    /** The topic's time to live; {@link Expiry#NEVER} for none. */
    private final long ttlMillis;

    Sieve(Topic topic, Filter filter, long nowMillis) {
        this.topic = topic;
        this.filter = filter;
        this.nowMillis = nowMillis;
        this.ttlMillis = Expiry.of(topic, 0);
    }

    /**
     * By the present settings of topic and group.
     *
     * @param group empty for a reader without one
     */
    public static Sieve of(StateView state, Topic topic, String group, long nowMillis) {
        return new Sieve(
                state.topic(topic.id()).orElse(topic), group.isEmpty() ? Filter.ALL : state.filter(group), nowMillis);
    }

    Topic topic() {
        return topic;
    }

    /** Whether group or topic ask for a look into every batch. */
    boolean isFine() {
        return !filter.isAll() || ttlMillis != Expiry.NEVER;
    }

    /** By the topic's time to live. */
    boolean hasExpired(RecordBatch batch) {
        return ttlMillis != Expiry.NEVER && batch.appendTimeMillis() + ttlMillis <= nowMillis;
    }

    /** Whether a record of the batch can expire. Decompresses the batch; false where nobody can read it. */
    boolean hasTtl(RecordBatch batch) {
        try {
            for (ByteBuffer record : batch.records()) {
                if (TtlHeader.mayBeIn(record)
                        && RecordCodec.isRecord(record)
                        && Expiry.of(topic, RecordCodec.decodeCompactly(RecordCodec.withBoundedHeaders(record)), 0)
                                != Expiry.NEVER) {
                    return true;
                }
            }
            return false;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    /** @throws InvalidBatchException where the record had to be read, and is none */
    public boolean admits(RecordBatch batch, ByteBuffer encoded, int attempt) {
        if (hasExpired(batch)) {
            return false;
        }
        if (filter.isAll() && !TtlHeader.mayBeIn(encoded)) {
            return true;
        }
        Record record = RecordCodec.decodeCompactly(encoded);
        long time = batch.appendTimeMillis();
        return Expiry.of(topic, record, time) > nowMillis && filter.matches(record, time, attempt);
    }

    /**
     * Where to go on after a slice. Where it ends with an expired batch, the time index spares reading days of others.
     * May wait for the disk, but only where this sieve is fine.
     *
     * @param nextOffset where the reader has got to
     */
    public long resumeAt(SegmentLog log, LogSlice slice, long nextOffset) throws IOException {
        RecordBatch last = slice.batches().get(slice.batches().size() - 1);
        if (!hasExpired(last)) {
            return nextOffset;
        }
        return Math.max(nextOffset, Math.min(log.offsetAtTime(nowMillis - ttlMillis + 1), log.end()));
    }
}
