package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.List;

/** Splits stored batches into records, for readers that need individual messages. */
public final class BatchRecords {

    private static final Logger LOG = System.getLogger(BatchRecords.class.getName());

    private BatchRecords() {}

    /**
     * Returns the encoded records of a batch. Returns an empty list if the batch has a valid checksum but its producer
     * encoded the records incorrectly. Such a batch can never be delivered, so its offsets are skipped.
     */
    static List<ByteBuffer> asStored(Topic topic, PartitionId partition, RecordBatch batch) {
        try {
            return batch.records();
        } catch (InvalidBatchException e) {
            unreadable(topic, partition, batch.baseOffset(), batch.nextOffset() - 1, e);
            return List.of();
        }
    }

    /**
     * Like {@link #asStored}, but {@linkplain RecordCodec#withBoundedHeaders limits the number of headers} in each
     * record. Use this method if the records will be decoded, to bound the memory that decoding needs.
     */
    public static List<ByteBuffer> of(Topic topic, PartitionId partition, RecordBatch batch) {
        List<ByteBuffer> records = asStored(topic, partition, batch);
        // Return a lazy view, because a batch may have millions of records.
        return new AbstractList<>() {
            @Override
            public ByteBuffer get(int number) {
                return RecordCodec.withBoundedHeaders(records.get(number));
            }

            @Override
            public int size() {
                return records.size();
            }
        };
    }

    /**
     * Logs that the offsets from {@code first} to {@code last}, inclusive, are skipped because the producer's data is
     * malformed.
     */
    public static void unreadable(
            Topic topic, PartitionId partition, long first, long last, InvalidBatchException reason) {
        LOG.log(
                Level.WARNING,
                "Skipping offsets {0} to {1} of topic ''{2}'', partition {3}, because the producer sent an unreadable batch: {4}",
                first,
                last,
                topic.name(),
                partition.partition(),
                reason.getMessage());
    }
}
