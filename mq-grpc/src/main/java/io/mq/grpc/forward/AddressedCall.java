package io.mq.grpc.forward;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.mq.core.broker.Broker;
import io.mq.grpc.wire.RawBytes;
import io.mq.grpc.wire.RequestAddress;
import io.mq.grpc.wire.StatusMapping;
import java.io.InputStream;
import java.util.concurrent.Executor;

/**
 * Routes a call by the content of its first request, such as the name of a consumer group. This listener reads that
 * request and selects the node that serves the call. It then delegates the request and all later events to a
 * {@code ForwardedCall}.
 *
 * <p>Confined to the event loop of the caller's connection.
 */
final class AddressedCall extends ServerCall.Listener<InputStream> {

    private final ServerMethodDefinition<?, ?> method;
    private final ServerCall<InputStream, InputStream> caller;
    private final Metadata headers;
    private final Forwarding forwarding;
    private final Broker broker;
    private final Executor loop;

    /** Serves or forwards the call. Null until the call has been routed. */
    private ForwardedCall call;

    /** Whether the caller has half-closed, which may happen before the call has been routed. */
    private boolean isHalfClosed;

    private boolean hasEnded;

    AddressedCall(
            ServerMethodDefinition<?, ?> method,
            ServerCall<InputStream, InputStream> caller,
            Metadata headers,
            Forwarding forwarding,
            Broker broker,
            Executor loop) {
        this.method = method;
        this.caller = caller;
        this.headers = headers;
        this.forwarding = forwarding;
        this.broker = broker;
        this.loop = loop;
    }

    /**
     * Asks gRPC for the first request. This is deferred to a later task, because gRPC has not registered this listener
     * yet and might deliver the request immediately.
     */
    void begin() {
        loop.execute(() -> caller.request(1));
    }

    @Override
    public void onMessage(InputStream message) {
        if (call != null) {
            call.onMessage(message);
            return;
        }
        InputStream first = RawBytes.buffered(message);
        RequestAddress address =
                RequestAddress.of(method.getMethodDescriptor().getFullMethodName(), RawBytes.peek(first));
        if (address.isKnownTo(broker)) {
            start(address, first);
            return;
        }
        // This node does not know the topic or group, but the client may just have created it through another node.
        // Catch up with the leaders before routing.
        Context context = Context.current();
        var _ = broker.caughtUp().whenCompleteAsync((done, failure) -> context.run(() -> start(address, first)), loop);
    }

    private void start(RequestAddress address, InputStream first) {
        if (hasEnded) {
            return;
        }
        try {
            routeAndStart(address, first);
        } catch (RuntimeException e) {
            StatusMapping.close(caller, e);
        }
    }

    private void routeAndStart(RequestAddress address, InputStream first) {
        // A half-close that arrives during the start reaches the call directly.
        boolean wasHalfClosed = isHalfClosed;
        forwarding.start(
                method, caller, headers, broker.router().route(address.operation()), first, created -> call = created);
        if (wasHalfClosed) {
            call.onHalfClose();
        }
    }

    @Override
    public void onHalfClose() {
        isHalfClosed = true;
        if (call != null) {
            call.onHalfClose();
        }
    }

    @Override
    public void onCancel() {
        hasEnded = true;
        if (call != null) {
            call.onCancel();
        }
    }

    @Override
    public void onComplete() {
        hasEnded = true;
        if (call != null) {
            call.onComplete();
        }
    }

    @Override
    public void onReady() {
        if (call != null) {
            call.onReady();
        }
    }
}
