package io.mq.grpc.service;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.mq.core.broker.Version;
import io.mq.core.error.BrokerException;
import io.mq.grpc.wire.StatusMapping;

/**
 * Refuses the calls of a newer library, and confirms the check to the others. It wraps only this node's own handlers,
 * so that a forwarded call gets the response of the node that serves it.
 */
public final class ClientVersionCheck implements ServerInterceptor {

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of(Version.CLIENT_HEADER, Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String client = headers.get(HEADER);
        if (client == null) {
            return next.startCall(call, headers);
        }
        try {
            Version.requireSupported(client);
        } catch (BrokerException refusal) {
            StatusMapping.close(call, refusal);
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata response) {
                        response.put(HEADER, Version.ACCEPTED);
                        super.sendHeaders(response);
                    }
                },
                headers);
    }
}
