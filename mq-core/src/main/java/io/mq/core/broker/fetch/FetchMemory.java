package io.mq.core.broker.fetch;

import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * Tracks the memory used by one fetch request. Each method throws {@link Reason#BROKER_BUSY} if the caller's memory
 * budget is exceeded.
 */
final class FetchMemory {

    /** The estimated overhead per message: the decoded objects, plus the metadata fields in the response. */
    private static final int MESSAGE_BYTES = 512;

    /** The estimated heap overhead of a decoded header. */
    private static final int HEADER_BYTES = 160;

    /**
     * The bytes of memory needed for each byte of a header. Headers are decoded to strings, and JSON escaping can
     * expand one character to six.
     */
    private static final int HEADER_COPIES = 8;

    private final LongPredicate budget;
    private long loadedBytes;
    private long contentBytes;
    private long overheadBytes;

    FetchMemory(LongPredicate budget) {
        this.budget = budget;
    }

    ByteBuffer allocate(int size) {
        loadedBytes += size;
        check();
        return ByteBuffer.allocate(size);
    }

    void decompress(RecordBatch batch) {
        if (batch.compression() != Compression.NONE) {
            loadedBytes += Math.max(0, batch.uncompressedSize());
            check();
        }
    }

    Fetched.Message keep(Fetched.Message message) {
        Record record = message.record();
        contentBytes += record.sizeInBytes();
        overheadBytes += MESSAGE_BYTES
                + (long) HEADER_BYTES * record.headers().size()
                + (long) HEADER_COPIES * record.headerBytes();
        check();
        return message;
    }

    /**
     * Checks the fetch's memory use against the budget. The messages normally point into the buffers loaded from the
     * log, so only the larger of {@code contentBytes} and {@code loadedBytes} counts. The content can be the larger one
     * if it comes from the batch cache.
     */
    private void check() {
        if (!budget.test(Math.max(loadedBytes, contentBytes) + overheadBytes)) {
            throw BrokerException.of(
                    Reason.BROKER_BUSY, "there is not enough memory for these messages now; try again later");
        }
    }
}
