package io.mq.client;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records each call with its credentials, and accepts only the credentials that the test expects. */
final class FakeAuthInterceptor implements ServerInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Each call's method and header, such as {@code Consume Bearer abc}. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    private volatile String expected;

    FakeAuthInterceptor(String expected) {
        this.expected = expected;
    }

    void expect(String header) {
        expected = header;
    }

    ServerServiceDefinition wrap(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, this);
    }

    static StatusRuntimeException refusal() {
        return FakeErrors.of(Status.UNAUTHENTICATED, "SIGN_IN_FAILED");
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String header = headers.get(AUTHORIZATION);
        calls.add(call.getMethodDescriptor().getBareMethodName() + " " + header);
        if (expected.equals(header)) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal = refusal();
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
