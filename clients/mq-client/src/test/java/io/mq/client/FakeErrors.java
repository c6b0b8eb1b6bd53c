package io.mq.client;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.mq.client.internal.support.Times;
import java.time.Duration;
import java.util.Map;

/** Builds error statuses in the same format as the real server. */
final class FakeErrors {

    private FakeErrors() {}

    static StatusRuntimeException of(Status status, String reason) {
        return of(status, reason, Map.of("a", "b"));
    }

    static StatusRuntimeException of(Status status, String reason, Map<String, String> metadata) {
        return of(status, reason, metadata, Duration.ofMillis(7));
    }

    static StatusRuntimeException of(Status status, String reason, Map<String, String> metadata, Duration retryDelay) {
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(status.getCode().value())
                .setMessage("as the test wants it")
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason)
                        .setDomain("mq")
                        .putAllMetadata(metadata)
                        .build()))
                .addDetails(Any.pack(RetryInfo.newBuilder()
                        .setRetryDelay(Times.toProto(retryDelay))
                        .build()))
                .build());
    }
}
