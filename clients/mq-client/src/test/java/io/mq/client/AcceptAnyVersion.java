package io.mq.client;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Lets a fake server pass the library's version check. */
final class AcceptAnyVersion implements ServerInterceptor {

    static final Metadata.Key<String> HEADER = Metadata.Key.of("mq-client-version", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata response) {
                        response.put(HEADER, "accepted");
                        super.sendHeaders(response);
                    }
                },
                headers);
    }
}
