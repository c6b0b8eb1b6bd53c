package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.OffsetRecord;

/** A subscriber that receives individual messages instead of whole batches. */
public interface MessageSubscriber extends Subscriber {

    /**
     * The size of one read. It is large enough to spread the cost of a read over many small messages. It is small
     * enough that little is wasted if the subscriber accepts only part of the data.
     */
    int READ_BYTES = 64 << 10;

    /**
     * Returns whether the subscriber can accept a record of this size. If not, {@code isReady} must return false until
     * the subscriber can accept the record.
     */
    default boolean canAccept(int bytes) {
        return true;
    }

    /** @throws InvalidBatchException if the record is malformed; the caller skips it */
    void deliver(Delivery delivery);

    @Override
    default int readBytesMax() {
        return READ_BYTES;
    }

    @Override
    default PartitionSlice.Taken take(PartitionSlice slice) {
        long offset = slice.fromOffset();
        int messages = 0;
        long bytes = 0;
        int unreadable = 0;
        for (RecordBatch batch : slice.slice().batches()) {
            BatchRecords records = BatchRecords.of(slice.topic(), slice.partition(), batch);
            if (records.isMalformed()) {
                if (!isReady()) {
                    break;
                }
                unreadable += (int) (batch.nextOffset() - offset);
            }
            for (OffsetRecord record : records.from(offset)) {
                offset = record.offset();
                if (!isReady()) {
                    return new PartitionSlice.Taken(offset, messages, bytes, unreadable);
                }
                int size = record.encoded().remaining();
                try {
                    int attempt = slice.attempts().of(offset);
                    if (!slice.deliveryFilter().admits(batch, record, slice.partition(), attempt)) {
                        continue;
                    }
                    if (!canAccept(size)) {
                        return new PartitionSlice.Taken(offset, messages, bytes, unreadable);
                    }
                    deliver(new Delivery(
                            slice.topic(),
                            slice.partition().partition(),
                            offset,
                            batch.appendTimeMillis(),
                            slice.attempts().next(offset),
                            record.encoded()));
                    messages++;
                    bytes += size;
                } catch (InvalidBatchException e) {
                    records.logSkipped(offset, offset, e);
                    unreadable++;
                }
            }
            offset = batch.nextOffset();
        }
        return new PartitionSlice.Taken(offset, messages, bytes, unreadable);
    }
}
