package io.mq.system.chaos;

import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusRuntimeException;
import io.mq.proto.FetchResponse;
import io.mq.proto.RecordBatch;
import java.util.Iterator;

/** Helps with calls of the generated stubs. */
public final class Calls {

    private Calls() {}

    public static Duration millis(long millis) {
        return Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * 1_000_000)
                .build();
    }

    /** The stored form of a batch is an answer of {@code Fetch} with that one batch. */
    public static RecordBatch toProto(io.mq.batch.RecordBatch batch) {
        try {
            return FetchResponse.parseFrom(batch.bytes()).getBatches(0);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the batch is damaged", e);
        }
    }

    /** Reads the messages that a call has left when it ended: only reading them frees their buffers. */
    static void drain(Iterator<?> messages) {
        try {
            while (messages.hasNext()) {
                var unused = messages.next();
            }
        } catch (StatusRuntimeException end) {
            // The status with which the call ended.
        }
    }
}
