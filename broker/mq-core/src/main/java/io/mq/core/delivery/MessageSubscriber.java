package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;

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
            List<ByteBuffer> records = BatchRecords.of(slice.topic(), slice.partition(), batch);
            while (offset < batch.nextOffset() && isReady()) {
                int number = (int) (offset - batch.baseOffset());
                if (number >= records.size()) {
                    unreadable += batch.count() - number;
                    offset = batch.nextOffset();
                    break;
                }
                ByteBuffer record = records.get(number);
                int size = record.remaining();
                try {
                    if (slice.deliveryFilter()
                            .admits(
                                    batch,
                                    record,
                                    slice.partition(),
                                    offset,
                                    slice.attempts().of(offset))) {
                        if (!canAccept(size)) {
                            return new PartitionSlice.Taken(offset, messages, bytes, unreadable);
                        }
                        deliver(new Delivery(
                                slice.topic(),
                                slice.partition().partition(),
                                offset,
                                batch.appendTimeMillis(),
                                slice.attempts().next(offset),
                                record));
                        messages++;
                        bytes += size;
                    }
                } catch (InvalidBatchException e) {
                    BatchRecords.unreadable(slice.topic(), slice.partition(), offset, offset, e);
                    unreadable++;
                }
                offset++;
            }
            if (offset < batch.nextOffset()) {
                break;
            }
        }
        return new PartitionSlice.Taken(offset, messages, bytes, unreadable);
    }
}
