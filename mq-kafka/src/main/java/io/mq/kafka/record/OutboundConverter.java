package io.mq.kafka.record;

import io.mq.batch.RecordCodec;
import io.mq.batch.RecordReader;
import io.mq.core.broker.kafka.FetchOutput;
import io.mq.core.delivery.ReadBuffers;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Converts stored records to Kafka's format. They share one Kafka batch, however they were stored, and offset deltas
 * express the gaps. Only {@code LogAppendTime}, which Kafka stores per batch, needs a batch for each append time.
 *
 * <p>An instance must be finished on its thread before that thread creates another.
 */
public final class OutboundConverter implements FetchOutput.Encoder {

    /** The size of the result is not known in advance, so it is built in the thread's buffer and then copied. */
    private static final ReadBuffers BUFFERS = new ReadBuffers();

    /** Stands for the append time of a batch whose records have their own timestamps. */
    private static final long CREATE_TIMES = RecordBatch.NO_TIMESTAMP;

    private final Compression compression;
    private final boolean usesAppendTime;
    private final ByteBufferOutputStream out;
    private final RecordReader reader = new RecordReader();

    /** The batch in progress. Null before the first record. */
    private MemoryRecordsBuilder batch;

    private long batchOffset;
    private long batchAppendMillis;

    /** The uncompressed size of the finished batches. */
    private int finishedBytes;

    /** @param usesAppendTime whether records without a create time are marked as {@code LogAppendTime} */
    public OutboundConverter(CompressionType codec, boolean usesAppendTime, int bytesMax) {
        this.compression = Compression.of(codec).build();
        this.usesAppendTime = usesAppendTime;
        this.out = new ByteBufferOutputStream(BUFFERS.apply(Math.max(bytesMax, FetchOutput.RECORD_OVERHEAD_BYTES)));
    }

    /** Returns a batch without records, which tells a client to continue at an offset. */
    public static ByteBuffer gapBefore(long nextOffset) {
        ByteBuffer bytes = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                bytes,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                nextOffset - 1,
                nextOffset - 1,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return bytes.flip();
    }

    @Override
    public void add(long offset, long appendTimeMillis, ByteBuffer record) {
        reader.read(record);
        Header[] headers = reader.headerCount() == 0 ? Record.EMPTY_HEADERS : new Header[reader.headerCount()];
        for (int i = 0; reader.nextHeader(); i++) {
            headers[i] = new RecordHeader(reader.headerName(), reader.headerValue());
        }
        boolean hasCreateTime = reader.createTimeMillis() > RecordCodec.NO_CREATE_TIME;
        long sharedTime = usesAppendTime && !hasCreateTime ? appendTimeMillis : CREATE_TIMES;
        if (batch == null || sharedTime != batchAppendMillis || offset - batchOffset > Integer.MAX_VALUE) {
            startBatch(offset, sharedTime);
        }
        long time = hasCreateTime ? reader.createTimeMillis() : appendTimeMillis;
        batch.appendWithOffset(offset, time, reader.key(), reader.payload(), headers);
    }

    private void startBatch(long offset, long appendMillis) {
        if (batch != null) {
            finishedBytes = sizeInBytes();
            batch.close();
        }
        batchOffset = offset;
        batchAppendMillis = appendMillis;
        batch = new MemoryRecordsBuilder(
                out,
                RecordBatch.MAGIC_VALUE_V2,
                compression,
                appendMillis == CREATE_TIMES ? TimestampType.CREATE_TIME : TimestampType.LOG_APPEND_TIME,
                offset,
                appendMillis,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                false,
                false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                Integer.MAX_VALUE);
    }

    @Override
    public int sizeInBytes() {
        return batch == null ? 0 : finishedBytes + batch.uncompressedBytesWritten();
    }

    @Override
    public ByteBuffer finish(long nextOffset) {
        batch.overrideLastOffset(Math.min(nextOffset - 1, batchOffset + Integer.MAX_VALUE));
        batch.close();
        ByteBuffer written = out.buffer().flip();
        return ByteBuffer.allocate(written.remaining()).put(written).flip();
    }
}
