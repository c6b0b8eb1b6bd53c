package io.mq.core.broker.fetch;

import io.mq.batch.RecordBatch;
import java.nio.ByteBuffer;

/**
 * The batches returned by a fetch request.
 *
 * @param batches the concatenated batches, in storage format
 * @param start the partition's oldest retained offset
 * @param end the offset that the partition's next message will get
 */
public record FetchedBatches(ByteBuffer batches, long start, long end) {

    /** Returns the total number of messages in the batches. */
    public int messages() {
        int messages = 0;
        for (int at = batches.position(); at < batches.limit(); ) {
            int size = RecordBatch.frameSize(batches, at);
            messages += RecordBatch.wrap(batches.slice(at, size)).count();
            at += size;
        }
        return messages;
    }
}
