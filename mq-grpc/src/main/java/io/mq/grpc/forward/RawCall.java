package io.mq.grpc.forward;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;

/**
 * Adapts a call with unparsed messages to this node's own handler for the method. Used when a call was accepted for
 * forwarding or routing, but is then served locally.
 *
 * <p>Must be started on the call's event loop. After that, it is as thread-safe as any other {@link ServerCall}.
 */
final class RawCall<Q, A> extends ServerCall<Q, A> {

    private final ServerCall<InputStream, InputStream> raw;
    private final MethodDescriptor<Q, A> method;

    /** The number of messages that the handler has requested before {@link #begin}. That method sets it to -1. */
    private int pendingRequests;

    private RawCall(ServerCall<InputStream, InputStream> raw, MethodDescriptor<Q, A> method) {
        this.raw = raw;
        this.method = method;
    }

    /**
     * Starts the local handler and returns the listener for the call's events. The handler's {@code request(n)} calls
     * are held back until {@link Reading#begin}. Otherwise gRPC could deliver a message before the listener exists.
     */
    static <Q, A> Reading<Q> start(
            ServerMethodDefinition<Q, A> method, ServerCall<InputStream, InputStream> raw, Metadata headers) {
        RawCall<Q, A> call = new RawCall<>(raw, method.getMethodDescriptor());
        return new Reading<>(method.getServerCallHandler().startCall(call, headers), call);
    }

    static final class Reading<Q> extends Listener<InputStream> {

        private final Listener<Q> listener;
        private final RawCall<Q, ?> call;

        private Reading(Listener<Q> listener, RawCall<Q, ?> call) {
            this.listener = listener;
            this.call = call;
        }

        /**
         * Passes the handler's pending {@code request(n)} calls to gRPC. Must be called once.
         *
         * @param delivered the number of messages already delivered to the handler, which are not requested again
         */
        void begin(int delivered) {
            call.begin(delivered);
        }

        @Override
        public void onMessage(InputStream message) {
            listener.onMessage(call.method.parseRequest(message));
        }

        @Override
        public void onHalfClose() {
            listener.onHalfClose();
        }

        @Override
        public void onCancel() {
            listener.onCancel();
        }

        @Override
        public void onComplete() {
            listener.onComplete();
        }

        @Override
        public void onEvent(Object event) {
            listener.onEvent(event);
        }

        @Override
        public void onReady() {
            listener.onReady();
        }
    }

    private void begin(int delivered) {
        int remaining = pendingRequests - delivered;
        pendingRequests = -1;
        if (remaining > 0) {
            raw.request(remaining);
        }
    }

    @Override
    public void request(int messages) {
        if (pendingRequests < 0) {
            raw.request(messages);
        } else {
            pendingRequests += messages;
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        raw.sendHeaders(headers);
    }

    @Override
    public void sendMessage(A message) {
        raw.sendMessage(method.streamResponse(message));
    }

    @Override
    public void close(Status status, Metadata trailers) {
        raw.close(status, trailers);
    }

    @Override
    public boolean isReady() {
        return raw.isReady();
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
        raw.setOnReadyThreshold(bytes);
    }

    @Override
    public void triggerEvent(Object event) {
        raw.triggerEvent(event);
    }

    @Override
    public boolean isCancelled() {
        return raw.isCancelled();
    }

    @Override
    public void setMessageCompression(boolean enabled) {
        raw.setMessageCompression(enabled);
    }

    @Override
    public void setCompression(String compressor) {
        raw.setCompression(compressor);
    }

    @Override
    public SecurityLevel getSecurityLevel() {
        return raw.getSecurityLevel();
    }

    @Override
    public Attributes getAttributes() {
        return raw.getAttributes();
    }

    @Override
    public String getAuthority() {
        return raw.getAuthority();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
