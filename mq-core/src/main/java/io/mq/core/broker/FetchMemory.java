package io.mq.core.broker;

import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/** Adds up what one fetch loads. Each method throws {@link Reason#BROKER_BUSY} if the caller's budget has no room. */
final class FetchMemory {

    /** The objects of a decoded message, and its members other than the content in a response. */
    private static final int MESSAGE_BYTES = 512;

    /** The objects of a decoded header. */
    private static final int HEADER_BYTES = 160;

    /** Headers are decoded to strings, and JSON escapes a character with up to six. */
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

    /** Content lies in what was loaded, unless it comes from the batch cache. */
    private void check() {
        if (!budget.test(Math.max(loadedBytes, contentBytes) + overheadBytes)) {
            throw BrokerException.of(Reason.BROKER_BUSY, "there is no memory for these messages now; try again later");
        }
    }
}
