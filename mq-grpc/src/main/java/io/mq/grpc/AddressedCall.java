package io.mq.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.mq.core.broker.Broker;
import java.io.InputStream;
import java.util.concurrent.Executor;

/**
 * A call whose first request says which node serves it. That request is read here, and goes where the call goes.
 *
 * <p>Everything happens on the thread that serves the caller's connection.
 */
final class AddressedCall extends ServerCall.Listener<InputStream> {

    private final ServerMethodDefinition<?, ?> method;
    private final ServerCall<InputStream, InputStream> caller;
    private final Metadata headers;
    private final Forwarding forwarding;
    private final Broker broker;
    private final Executor loop;

    /** Who serves the call or passes it on; null before that is known. */
    private ForwardedCall call;

    /** Whether the caller has said all before that. */
    private boolean isHalfClosed;

    private boolean isGone;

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

    /** Asks for the first request a little later: it can only be read once there is somebody to hand it to. */
    void begin() {
        loop.execute(() -> caller.request(1));
    }

    @Override
    public void onMessage(InputStream message) {
        if (call != null) {
            call.onMessage(message);
            return;
        }
        InputStream first = RawBytes.kept(message);
        RequestAddress address =
                RequestAddress.of(method.getMethodDescriptor().getFullMethodName(), RawBytes.peek(first));
        if (address.isKnownTo(broker)) {
            start(address, first);
            return;
        }
        // Another node may have answered already that the topic or the group is there.
        Context context = Context.current();
        var whenCaughtUp =
                broker.caughtUp().whenCompleteAsync((done, failure) -> context.run(() -> start(address, first)), loop);
    }

    private void start(RequestAddress address, InputStream first) {
        if (isGone) {
            return;
        }
        try {
            startWhereItBelongs(address, first);
        } catch (RuntimeException e) {
            StatusMapping.close(caller, e);
        }
    }

    private void startWhereItBelongs(RequestAddress address, InputStream first) {
        call = forwarding.start(method, caller, headers, address.server(broker), first);
        if (isHalfClosed) {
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
        isGone = true;
        if (call != null) {
            call.onCancel();
        }
    }

    @Override
    public void onComplete() {
        isGone = true;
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
