package io.mq.core.broker;

import io.mq.batch.RecordBatch;
import java.nio.ByteBuffer;

/**
 * Batches that were read on request.
 *
 * @param batches as they are stored, one after the other
 * @param start the first offset that is kept
 * @param end the offset that the next message gets
 */
public record FetchedBatches(ByteBuffer batches, long start, long end) {

    /** How many messages the batches hold. */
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
