package io.mq.core.broker.fetch;

import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * Tracks the memory used by one fetch request. Each method throws {@link Reason#BROKER_BUSY} if the request exceeds its
 * memory budget.
 */
final class FetchMemory {

    /** The estimated overhead per message: the decoded objects, plus the metadata fields in the response. */
    private static final int MESSAGE_BYTES = 512;

    /** The estimated heap overhead of a decoded header. */
    private static final int HEADER_BYTES = 160;

    /**
     * The bytes of memory to budget for each byte of a message header. The factor is high because headers are decoded
     * to strings, and JSON escaping can then expand one character to six.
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
     * Throws if the fetch uses more memory than its budget allows.
     *
     * <p>Messages ({@code contentBytes}) are normally views into the buffers read from the log ({@code loadedBytes}),
     * so adding the two sizes would count the same bytes twice. The larger size is used instead. {@code contentBytes}
     * can be larger because messages from the batch cache need no read buffer.
     */
    private void check() {
        if (!budget.test(Math.max(loadedBytes, contentBytes) + overheadBytes)) {
            throw BrokerException.of(
                    Reason.BROKER_BUSY, "there is not enough memory for these messages now; try again later");
        }
    }
}
