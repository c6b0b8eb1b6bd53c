package io.mq.client.internal.producer;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * A small pool of batch builders, shared by a producer's partitions so that the builders' buffers are reused. If each
 * partition had its own builder, a topic with 1,000 partitions would hold 1,000 batch-sized buffers.
 *
 * <p>Thread-safe.
 */
public final class BuilderPool {

    /** The pool size, which is more than the number of batches that a producer usually fills at the same time. */
    private static final int BUILDERS_MAX = 8;

    private final Compression compression;
    private final ArrayBlockingQueue<BatchBuilder> builders = new ArrayBlockingQueue<>(BUILDERS_MAX);

    public BuilderPool(Compression compression) {
        this.compression = compression;
    }

    BatchBuilder take() {
        BatchBuilder builder = builders.poll();
        return builder == null ? new BatchBuilder(compression) : builder;
    }

    /** Returns a builder to the pool. The builder must be empty. */
    void release(BatchBuilder builder) {
        var _ = builders.offer(builder); // A full pool discards it.
    }
}
