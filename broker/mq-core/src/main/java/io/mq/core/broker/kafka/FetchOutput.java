package io.mq.core.broker.kafka;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCursor;
import io.mq.core.message.topic.Topic;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * The response of a fetch: its record format, its memory and its connection.
 *
 * <h2>Threads</h2>
 *
 * Called by one thread at a time, usually a delivery thread. No method may block.
 *
 * <h2>Failure</h2>
 *
 * Memory that is still reserved when the fetch completes belongs to the response, whose sender releases it.
 */
public interface FetchOutput {

    /** The most that a record grows by encoding, including the header of a batch that it may start. */
    int RECORD_OVERHEAD_BYTES = 100;

    /** Encodes the records of one partition. It is used within one task, so it may use a buffer of its thread. */
    interface Encoder {

        /** @throws InvalidBatchException if the stored record is malformed; the encoder is then unchanged */
        void add(RecordCursor record, RecordBatch stored);

        /** Adds a whole batch that the output {@linkplain FetchOutput#forwards forwards}, in at most its stored size. */
        void forward(RecordBatch stored);

        /** Returns the size so far. Records that were added singly count as uncompressed. */
        int sizeInBytes();

        /** Returns a view of the encoded records, which tell the client to continue at {@code nextOffset}. */
        ByteBuffer finish(long nextOffset);
    }

    /** @param bytesMax the largest {@linkplain Encoder#sizeInBytes size} that the encoder will reach */
    Encoder encoder(Topic topic, int bytesMax);

    /** Copies the result of an encoder out of its thread's buffer. */
    RecordBuffer keep(ByteBuffer records);

    /** Decides by its header whether the client can get a batch's records as they are stored. */
    boolean forwards(Topic topic, RecordBatch stored);

    boolean tryReserve(long bytes);

    /** Waits in line for memory. The future fails if the connection closes. */
    CompletableFuture<Void> reserve(long bytes);

    void release(long bytes);

    /** Registers an action to run if the connection closes. */
    void onCancel(Runnable action);
}
