package io.mq.core.read;

import io.mq.batch.Compression;
import io.mq.batch.EncodedRecords;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.RecordCursor;
import io.mq.batch.SparseBatchBuilder;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.Iterator;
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

    /** Null if the batch is malformed. */
    private final EncodedRecords records;

    private BatchRecords(Topic topic, PartitionId partition, EncodedRecords records) {
        this.topic = topic;
        this.partition = partition;
        this.records = records;
    }

    /** Decompresses a batch. A {@linkplain #isMalformed malformed} batch is logged, and has no records. */
    public static BatchRecords of(Topic topic, PartitionId partition, RecordBatch batch) {
        try {
            return new BatchRecords(topic, partition, batch.recordsWithOffsets());
        } catch (InvalidBatchException e) {
            BatchRecords none = new BatchRecords(topic, partition, null);
            none.logSkipped(batch.baseOffset(), batch.nextOffset() - 1, e);
            return none;
        }
    }

    /** Tests the records as they are stored, with all their headers. Returns false if the batch is malformed. */
    public static boolean anyMatch(RecordBatch batch, Predicate<ByteBuffer> test) {
        try {
            for (ByteBuffer record : batch.recordsWithOffsets()) {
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
        return records == null;
    }

    /** Returns the records at or after an offset, in order. */
    public Iterable<OffsetRecord> from(long offset) {
        return () -> new Iterator<>() {
            private int index = indexOf(offset);

            @Override
            public boolean hasNext() {
                return index < size();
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

    /** Like {@link #from}, but without an object per record. */
    public RecordCursor cursorAt(long offset) {
        return isMalformed() ? RecordCursor.empty() : records.cursorAt(offset);
    }

    public Optional<OffsetRecord> find(long offset) {
        int index = indexOf(offset);
        return index < size() && records.offsetAt(index) == offset ? Optional.of(recordAt(index)) : Optional.empty();
    }

    /** Returns the offset of the first record at or after an offset, or {@code Long.MAX_VALUE} if there is none. */
    public long ceiling(long offset) {
        int index = indexOf(offset);
        return index < size() ? records.offsetAt(index) : Long.MAX_VALUE;
    }

    /** Returns the offset of the last record at or before an offset, or -1 if there is none. */
    public long floor(long offset) {
        int index = indexOf(offset + 1) - 1;
        return index < 0 ? -1 : records.offsetAt(index);
    }

    /**
     * Copies a range of offsets into a batch for mq's clients. Its records have all their headers.
     *
     * @param whole the batch that these records came from
     */
    public RecordBatch copy(RecordBatch whole, long fromInclusive, long toExclusive, Compression compression) {
        return SparseBatchBuilder.partForClients(whole, records, fromInclusive, toExclusive, compression);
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
        return isMalformed() ? 0 : records.indexAtOrAfter(offset);
    }

    private int size() {
        return isMalformed() ? 0 : records.size();
    }

    private OffsetRecord recordAt(int index) {
        return new OffsetRecord(records.offsetAt(index), RecordCodec.withBoundedHeaders(records.get(index)));
    }
}
