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

/** The records of stored batches, for those who want messages. */
public final class BatchRecords {

    private static final Logger LOG = System.getLogger(BatchRecords.class.getName());

    private BatchRecords() {}

    /**
     * Each record's bytes. None where the producer has compressed something else: the checksum is right, but there is
     * nothing to deliver, now or ever, and the offsets are passed over.
     */
    static List<ByteBuffer> asStored(Topic topic, PartitionId partition, RecordBatch batch) {
        try {
            return batch.records();
        } catch (InvalidBatchException e) {
            unreadable(topic, partition, batch.baseOffset(), batch.nextOffset() - 1, e);
            return List.of();
        }
    }

    /** As {@link #asStored}, for callers that decode the records: each {@linkplain RecordCodec#withBoundedHeaders with bounded headers}. */
    public static List<ByteBuffer> of(Topic topic, PartitionId partition, RecordBatch batch) {
        List<ByteBuffer> records = asStored(topic, partition, batch);
        // A view, because a batch may have millions of records.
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

    /** Says that offsets are passed over, from the first to the last: nobody will ever read what their producer sent. */
    public static void unreadable(
            Topic topic, PartitionId partition, long first, long last, InvalidBatchException reason) {
        LOG.log(
                Level.WARNING,
                "Offsets {0} to {1} of topic ''{2}'', partition {3}, are passed over: what their producer sent cannot be read: {4}",
                first,
                last,
                topic.name(),
                partition.partition(),
                reason.getMessage());
    }
}
