package io.mq.core.read;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The records of one decrypted batch, by offset. Callers never compute a record's position from its offset, and must
 * not assume that every offset has a record. Records are sliced on demand, because a batch may have millions.
 */
public final class BatchRecords {

    private static final Logger LOG = System.getLogger(BatchRecords.class.getName());

    private final Topic topic;
    private final PartitionId partition;
    private final long baseOffset;
    private final List<ByteBuffer> records;

    private BatchRecords(Topic topic, PartitionId partition, long baseOffset, List<ByteBuffer> records) {
        this.topic = topic;
        this.partition = partition;
        this.baseOffset = baseOffset;
        this.records = records;
    }

    /** Decompresses a batch. A {@linkplain #isMalformed malformed} batch is logged, and has no records. */
    public static BatchRecords of(Topic topic, PartitionId partition, RecordBatch batch) {
        try {
            return new BatchRecords(topic, partition, batch.baseOffset(), batch.records());
        } catch (InvalidBatchException e) {
            BatchRecords none = new BatchRecords(topic, partition, batch.baseOffset(), List.of());
            none.logSkipped(batch.baseOffset(), batch.nextOffset() - 1, e);
            return none;
        }
    }

    /** Tests the records as they are stored, with all their headers. Returns false if the batch is malformed. */
    public static boolean anyMatch(RecordBatch batch, Predicate<ByteBuffer> test) {
        try {
            for (ByteBuffer record : batch.records()) {
                if (test.test(record)) {
                    return true;
                }
            }
            return false;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    /**
     * Returns whether the batch has a valid checksum, but its producer encoded the records incorrectly. Such a batch
     * can never be delivered, so readers skip its offsets.
     */
    public boolean isMalformed() {
        return records.isEmpty();
    }

    /** Returns the records at or after an offset, in order. */
    public Iterable<OffsetRecord> from(long offset) {
        return () -> new Iterator<>() {
            private int index = indexOf(offset);

            @Override
            public boolean hasNext() {
                return index < records.size();
            }

            @Override
            public OffsetRecord next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return recordAt(index++);
            }
        };
    }

    public Optional<OffsetRecord> find(long offset) {
        int index = indexOf(offset);
        return offset < baseOffset || index == records.size() ? Optional.empty() : Optional.of(recordAt(index));
    }

    /** Returns a range of records with all their headers, for building a smaller batch. */
    public List<ByteBuffer> asStored(long fromInclusive, long toExclusive) {
        return records.subList(indexOf(fromInclusive), indexOf(toExclusive));
    }

    /** Decodes a record without copying it. Logs a malformed record, and returns empty for it. */
    public Optional<Record> decode(OffsetRecord record) {
        try {
            Record decoded = RecordCodec.decodeCompactly(record.encoded());
            if (!decoded.headers().isEmpty()) {
                // Decoding has checked everything except that the headers are valid UTF-8.
                RecordCodec.requireReadable(record.encoded().duplicate());
            }
            return Optional.of(decoded);
        } catch (InvalidBatchException e) {
            logSkipped(record.offset(), record.offset(), e);
            return Optional.empty();
        }
    }

    /** Like {@link #decode}, but decodes each header only when it is read. */
    public Optional<Record> decodeLazily(OffsetRecord record) {
        try {
            return Optional.of(RecordCodec.decodeLazily(record.encoded()));
        } catch (InvalidBatchException e) {
            logSkipped(record.offset(), record.offset(), e);
            return Optional.empty();
        }
    }

    /** Logs that offsets are skipped because the producer's data is malformed. */
    public void logSkipped(long fromInclusive, long toInclusive, InvalidBatchException reason) {
        LOG.log(
                Level.WARNING,
                "Skipping offsets {0} to {1} of topic ''{2}'', partition {3}, because the producer sent an unreadable batch: {4}",
                fromInclusive,
                toInclusive,
                topic.name(),
                partition.partition(),
                reason.getMessage());
    }

    /** Returns the number of records before an offset. */
    private int indexOf(long offset) {
        return (int) Math.min(records.size(), Math.max(0, offset - baseOffset));
    }

    private OffsetRecord recordAt(int index) {
        return new OffsetRecord(baseOffset + index, RecordCodec.withBoundedHeaders(records.get(index)));
    }
}
