package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;

/** A subscriber that is sent one message after the other. */
public interface MessageSubscriber extends Subscriber {

    /** Enough to make small messages cheap, little enough that what is not sent costs little. */
    int READ_BYTES = 64 << 10;

    /** Whether a record of this size can be taken; if not, the subscriber is not ready until it can. */
    default boolean hasRoom(int bytes) {
        return true;
    }

    /** @throws InvalidBatchException where the record is none; it is passed over */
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
                    if (slice.sieve().admits(batch, record, slice.attempts().of(offset))) {
                        if (!hasRoom(size)) {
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
