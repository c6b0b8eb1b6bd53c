package io.mq.client.internal.stream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.client.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A received {@code mq.Batches} message. Its batches are views of the received bytes, and have not been verified or
 * decoded yet.
 *
 * @param fromOffset the first offset to deliver. The first batch may contain earlier records, which must be skipped.
 */
public record ReceivedBatches(TopicPartition partition, long generation, long fromOffset, List<RecordBatch> batches) {

    private static final int BATCH = 1;
    private static final int TOPIC = 2;
    private static final int PARTITION = 3;
    private static final int GENERATION = 4;
    private static final int FROM_OFFSET = 5;

    /**
     * Parses the message in a range of the array. The returned batches share the array.
     *
     * @throws IOException if the bytes are not a valid {@code mq.Batches}
     */
    static ReceivedBatches parse(byte[] bytes, int from, int length) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, from, length);
        List<RecordBatch> batches = new ArrayList<>();
        String topic = "";
        int partition = 0;
        long generation = 0;
        long fromOffset = 0;
        while (!in.isAtEnd()) {
            int start = from + in.getTotalBytesRead();
            int tag = in.readTag();
            switch (WireFormat.getTagFieldNumber(tag)) {
                case BATCH -> {
                    in.skipRawBytes(in.readUInt32());
                    batches.add(batch(bytes, start, from + in.getTotalBytesRead()));
                }
                case TOPIC -> topic = in.readStringRequireUtf8();
                case PARTITION -> partition = in.readInt32();
                case GENERATION -> generation = in.readInt64();
                case FROM_OFFSET -> fromOffset = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        return new ReceivedBatches(new TopicPartition(topic, partition), generation, fromOffset, batches);
    }

    private static RecordBatch batch(byte[] bytes, int start, int end) {
        ByteBuffer framed = ByteBuffer.wrap(bytes, start, end - start);
        // Reject a truncated header now, because the consumer reads header fields before it verifies the checksums.
        if (framed.remaining() < RecordBatch.HEADER_BYTES) {
            throw new InvalidBatchException("a batch of %d bytes has no header".formatted(framed.remaining()));
        }
        return RecordBatch.wrap(framed);
    }

    public long messages() {
        return batches.stream().mapToLong(RecordBatch::count).sum();
    }

    public long bytes() {
        return batches.stream().mapToLong(RecordBatch::sizeInBytes).sum();
    }

    /** Returns the offset after the last record. */
    public long nextOffset() {
        return batches.isEmpty() ? fromOffset : batches.getLast().nextOffset();
    }
}
