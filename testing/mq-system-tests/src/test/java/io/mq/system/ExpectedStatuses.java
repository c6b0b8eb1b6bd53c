package io.mq.system;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.List;
import java.util.function.Predicate;

/** Like {@link io.mq.core.error.ExpectedErrors}, for gRPC calls. */
public final class ExpectedStatuses {

    private ExpectedStatuses() {}

    public static Predicate<Throwable> status(Code... codes) {
        return failure -> failure instanceof StatusRuntimeException error
                && List.of(codes).contains(error.getStatus().getCode());
    }

    /** Matches the given codes, and those of an election, a restart or an overloaded node. */
    public static Predicate<Throwable> outage(Code... more) {
        // gRPC reports some broken connections with these codes. The broker's own errors have details.
        Predicate<Throwable> brokenConnection = status(Code.CANCELLED, Code.UNKNOWN, Code.INTERNAL)
                .and(failure -> StatusProto.fromThrowable(failure).getDetailsCount() == 0);
        return status(more)
                .or(status(Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.RESOURCE_EXHAUSTED))
                .or(brokenConnection);
    }
}
