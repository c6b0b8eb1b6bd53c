package io.mq.system.chaos.workload;

import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusRuntimeException;
import io.mq.proto.FetchResponse;
import io.mq.proto.RecordBatch;
import java.util.Iterator;

/** Helpers for calls through the generated gRPC stubs. */
public final class Calls {

    private Calls() {}

    public static Duration millis(long millis) {
        return Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * 1_000_000)
                .build();
    }

    /**
     * Converts a batch to its protobuf class. A batch is stored in the same encoding as a {@code Fetch} response with
     * one batch, so this method parses the bytes as such a response.
     */
    public static RecordBatch toProto(io.mq.batch.RecordBatch batch) {
        try {
            return FetchResponse.parseFrom(batch.bytes()).getBatches(0);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the batch is damaged", e);
        }
    }

    /** Reads the remaining messages of a call that has ended, because only reading frees their buffers. */
    public static void drain(Iterator<?> messages) {
        try {
            while (messages.hasNext()) {
                var _ = messages.next();
            }
        } catch (StatusRuntimeException end) {
            // Expected: after the last message, the iterator throws the status with which the call ended.
        }
    }
}
