package io.mq.bench.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import io.mq.batch.Record;
import io.mq.proto.RecordBatch;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Builds protobuf record batches from a single payload. */
public final class SingleMessage {

    private SingleMessage() {}

    /** Creates a batch with one message. It has no producer ID, so it can be resent without being deduplicated. */
    public static RecordBatch batch(ByteString payload) {
        return repeated(payload, 1);
    }

    /** Creates a batch that contains the same message {@code times} times. */
    public static RecordBatch repeated(ByteString payload, int times) {
        Record message = new Record(Optional.empty(), payload.asReadOnlyByteBuffer(), List.of());
        CodedInputStream in = CodedInputStream.newInstance(
                io.mq.batch.RecordBatch.of(Collections.nCopies(times, message)).bytes());
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        try {
            // The batch is encoded as a field of an enclosing protobuf message, so skip its tag first.
            int unused = in.readTag();
            in.readMessage(batch, ExtensionRegistryLite.getEmptyRegistry());
        } catch (IOException e) {
            throw new AssertionError("parsing freshly encoded bytes cannot fail", e);
        }
        return batch.build();
    }
}
