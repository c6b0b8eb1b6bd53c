package io.mq.grpc.forward;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.mq.grpc.wire.CallOrigin;
import java.util.Optional;

/**
 * An interceptor that stores the client's address in the context of Subscribe, Consume and Join calls. Other calls do
 * not need the address and skip this work.
 */
public final class ClientAddress implements ServerInterceptor {

    private static final Context.Key<String> ADDRESS = Context.key("client-address");

    /** Returns the current call's client address as {@code host:port}, or an empty string if there is none. */
    public static String ofCurrentCall() {
        String address = ADDRESS.get();
        return address == null ? "" : address;
    }

    /** Returns the client address of the given call, or empty if the address is not recorded for its method. */
    static Optional<String> ofCall(Context call) {
        return Optional.ofNullable(ADDRESS.get(call));
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!CallOrigin.isConsumer(call)) {
            return next.startCall(call, headers);
        }
        String forwarded = headers.get(CallOrigin.FORWARDED_BY) == null ? null : headers.get(Forwarding.FORWARDED_FOR);
        String address = forwarded == null
                ? CallOrigin.address(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                : forwarded;
        return Contexts.interceptCall(Context.current().withValue(ADDRESS, address), call, headers, next);
    }
}
