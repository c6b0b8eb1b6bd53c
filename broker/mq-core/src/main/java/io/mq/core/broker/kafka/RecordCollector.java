package io.mq.core.broker.kafka;

import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCursor;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.LargeBatches;
import java.nio.ByteBuffer;

/**
 * Encodes as many of a partition's records as fit into a response. A batch can only be read and decompressed as a whole,
 * so a large or compressed one is taken whole or left to the next fetch. It is cut only if even an empty response has no
 * room for it.
 */
final class RecordCollector implements RecordScan.Visitor {

    /** The room that a response has beyond a partition's share. A test that succeeds has reserved the memory. */
    interface Room {

        boolean isEmpty();

        /** Tests the partition's first record, given its encoded size. */
        boolean allowsRecord(int bytes);

        /** Tests the partition's first batch, given its stored and encoded sizes. */
        boolean allowsBatch(int storedBytes, long bytes);
    }

    /** Encoding rarely adds more to a record. If it does, the rest of its batch is left to the next fetch. */
    private static final int RECORD_GROWTH_BYTES = 12;

    private final Topic topic;
    private final int shareBytes;
    private final long recordsMax;
    private final Room room;
    private final FetchOutput output;

    /** The share, or the size of a first batch that exceeds it. */
    private int bytesLimit;

    /** Null until a record is found. */
    private FetchOutput.Encoder encoder;

    private int count;
    private long oldestAppendMillis;
    private boolean isDeferred;

    RecordCollector(Topic topic, int shareBytes, long recordsMax, Room room, FetchOutput output) {
        this.topic = topic;
        this.shareBytes = shareBytes;
        this.recordsMax = recordsMax;
        this.room = room;
        this.output = output;
        this.bytesLimit = shareBytes;
    }

    int count() {
        return count;
    }

    int sizeInBytes() {
        return count == 0 ? 0 : encoder.sizeInBytes();
    }

    long oldestAppendMillis() {
        return oldestAppendMillis;
    }

    /** Returns whether the first batch was left to a response with more room. */
    boolean isDeferred() {
        return isDeferred;
    }

    /** Returns null if there is no record. */
    ByteBuffer finish(long nextOffset) {
        return count == 0 ? null : encoder.finish(nextOffset);
    }

    @Override
    public boolean splits(RecordBatch batch, boolean isResumed) {
        return count > 0 ? isResumed : room.isEmpty() && !tryFitFirst(batch);
    }

    @Override
    public boolean forwards(RecordBatch batch) {
        return output.forwards(topic, batch);
    }

    @Override
    public boolean tryForward(RecordBatch batch) {
        int bytes = batch.sizeInBytes();
        boolean fits = count == 0
                ? tryFitFirst(batch, bytes)
                : bytes <= shareBytes - sizeInBytes() && batch.count() <= recordsMax - count;
        if (fits) {
            encoderFor(batch, bytes).forward(batch);
            count += batch.count();
        }
        return fits;
    }

    @Override
    public boolean enters(RecordBatch batch) {
        boolean isCompressed = batch.compression() != Compression.NONE;
        if (count > 0) {
            return (isCompressed ? encodedSize(batch) : batch.uncompressedSize()) <= shareBytes - sizeInBytes();
        }
        isDeferred = (isCompressed || LargeBatches.isSplittable(batch)) && !tryFitFirst(batch) && !room.isEmpty();
        return !isDeferred;
    }

    private boolean tryFitFirst(RecordBatch batch) {
        return tryFitFirst(batch, encodedSize(batch));
    }

    private boolean tryFitFirst(RecordBatch batch, long bytes) {
        if (batch.count() > recordsMax || (bytes > bytesLimit && !room.allowsBatch(batch.sizeInBytes(), bytes))) {
            return false;
        }
        bytesLimit = (int) Math.max(bytesLimit, bytes);
        return true;
    }

    /** Includes the overhead twice: for the batch's header, and for the margin that its last record needs. */
    private static long encodedSize(RecordBatch batch) {
        // A sparse batch can have far more offsets than records.
        long records = Math.min(batch.count(), batch.uncompressedSize());
        return batch.uncompressedSize() + records * RECORD_GROWTH_BYTES + 2 * FetchOutput.RECORD_OVERHEAD_BYTES;
    }

    @Override
    public boolean visit(RecordBatch batch, RecordCursor record) {
        int bytes = sizeInBytes() + record.sizeInBytes() + FetchOutput.RECORD_OVERHEAD_BYTES;
        if (count == recordsMax || (bytes > bytesLimit && (count > 0 || !room.allowsRecord(bytes)))) {
            return false;
        }
        encoderFor(batch, bytes).add(record, batch);
        count++;
        return true;
    }

    private FetchOutput.Encoder encoderFor(RecordBatch batch, int bytes) {
        if (count == 0) {
            encoder = output.encoder(topic, Math.max(bytes, bytesLimit));
            oldestAppendMillis = batch.appendTimeMillis();
        }
        return encoder;
    }
}
