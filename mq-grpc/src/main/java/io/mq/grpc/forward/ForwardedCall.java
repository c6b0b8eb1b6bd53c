package io.mq.grpc.forward;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.mq.core.error.BrokerException;
import io.mq.core.session.Session;
import io.mq.grpc.flow.ConsumerPeer;
import io.mq.grpc.wire.CallOrigin;
import io.mq.grpc.wire.RawBytes;
import io.mq.grpc.wire.RequestAddress;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.Detach;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Proxies one call to the leader, relaying requests and responses unchanged. Requests are relayed only after the
 * outgoing call has reached the leader. If the leader changes before then, the call can therefore be restarted at the
 * new leader, which may be this node.
 *
 * <p>Confined to the event loop of the caller's connection.
 */
final class ForwardedCall extends ServerCall.Listener<InputStream> {

    private final ServerMethodDefinition<?, ?> method;
    private final ServerCall<InputStream, InputStream> caller;
    private final Metadata headers;
    private final Session session;
    private final Context context = Context.current();
    private final ConsumerPeer peer = ConsumerPeer.ofCurrentCall();
    private final Forwarding forwarding;
    private final LeaderConnection connection;
    private final Executor loop;
    private final ForwardedMessages requests;

    /**
     * The caller's first request, if it had to be read to route the call, and otherwise null. Cleared once it has been
     * passed to the leader or the local handler.
     */
    private InputStream first;

    /** The outgoing call to the leader. Null while no leader is known. */
    private OutgoingCall outgoing;

    /** The listener of the local handler. Null unless this node serves the call itself. */
    private RawCall.Reading<?> localListener;

    /** Whether the request stream is half-closed, so that no more requests follow. */
    private boolean isHalfClosed;

    /**
     * The error with which {@link #endLater} is ending this call, or null. It is sent to the caller in place of an OK
     * status from the leader.
     */
    private StatusRuntimeException endReason;

    /** Whether an attempt has already failed before it reached the leader. Only one such failure is retried. */
    private boolean hasRetried;

    /** Whether this is a {@code Consume} call whose first request has not been forwarded yet. */
    private boolean awaitsInit;

    /**
     * Whether this is a queue group stream that the worker has not ended. This node ends such a stream by detaching it.
     * After a half-close the leader would release leases that are still in use, and after a cancellation shorten them.
     */
    private boolean holdsLeases;

    private boolean isDetached;

    private boolean hasEnded;

    /**
     * Must be called on the event loop of the caller's connection, in the call's gRPC context.
     *
     * @param first the caller's first request as a {@linkplain RawBytes#buffered buffered} message, or null if none has
     *     been read
     */
    ForwardedCall(
            ServerMethodDefinition<?, ?> method,
            ServerCall<InputStream, InputStream> caller,
            Metadata headers,
            Session session,
            Forwarding forwarding,
            LeaderConnection connection,
            InputStream first) {
        this.method = method;
        this.caller = caller;
        this.headers = headers;
        this.forwarding = forwarding;
        this.connection = connection;
        this.loop = connection.loop();
        this.requests = new Requests();
        this.first = first;
        this.awaitsInit = method.getMethodDescriptor()
                .getFullMethodName()
                .equals(MessageQueueServiceGrpc.getConsumeMethod().getFullMethodName());
        this.session = caller.getMethodDescriptor().getType() == MethodType.UNARY
                ? session
                : session.longLived(reason -> loop.execute(() -> endUnauthorized(reason)));
    }

    /** A local handler watches the credentials itself, and can first answer the requests that it is running. */
    private void endUnauthorized(BrokerException reason) {
        if (localListener == null) {
            endNow(StatusMapping.toException(reason));
        }
    }

    MethodDescriptor<?, ?> method() {
        return method.getMethodDescriptor();
    }

    /** Returns the node that has already forwarded this call, if any. */
    Optional<String> forwardedBy() {
        return Optional.ofNullable(headers.get(CallOrigin.FORWARDED_BY));
    }

    /** Returns the link to the node that the call is forwarded to, or null if no leader is known. */
    LeaderConnection.Link link() {
        return outgoing == null ? null : outgoing.link;
    }

    /** Starts the call at the given node, cancelling any earlier attempt. */
    void forwardTo(LeaderConnection.Link link) {
        cancelAttempt();
        // The caller's context would cancel the outgoing call before it can be detached.
        (awaitsInit ? context.fork() : context).run(() -> outgoing = new OutgoingCall(link));
        outgoing.start();
    }

    /** Cancels the outgoing call, if there is one. Allowed only before that call has reached the leader. */
    void cancelAttempt() {
        if (outgoing != null) {
            ClientCall<InputStream, InputStream> call = outgoing.call;
            outgoing = null;
            call.cancel("the leader has changed", null);
        }
    }

    /** Serves the call on this node. The call must not have reached another node. */
    void serveLocally() {
        cancelAttempt();
        context.run(() -> {
            localListener = RawCall.start(method, caller, headers);
            replayEventsLocally();
        });
    }

    private void replayEventsLocally() {
        InputStream given = first;
        first = null;
        if (given != null) {
            localListener.onMessage(given);
        }
        if (isHalfClosed) {
            localListener.onHalfClose();
        }
        localListener.begin(given == null ? 0 : 1);
        if (caller.isReady()) {
            localListener.onReady();
        }
    }

    /**
     * Ends the call gracefully with the given error. If the caller streams requests, the outgoing call is half-closed
     * first, so that the leader can respond to the requests that it has received. A queue group stream is
     * detached instead. Server-streaming calls end immediately. Unary calls are left to complete.
     */
    void endLater(StatusRuntimeException reason) {
        MethodType type = caller.getMethodDescriptor().getType();
        if (type == MethodType.SERVER_STREAMING) {
            endNow(reason);
        } else if (type != MethodType.UNARY && !hasEnded && !isHalfClosed) {
            endReason = reason;
            isHalfClosed = true;
            requests.stop();
            if (holdsLeases) {
                detach();
                connection.afterGracePeriod(() -> endNow(reason));
            } else {
                outgoing.call.halfClose();
            }
        }
    }

    /** Ends the call immediately with the given error, and cancels the outgoing call if there is one. */
    void endNow(StatusRuntimeException reason) {
        if (!hasEnded) {
            boolean isRelaying = outgoing != null && outgoing.isReached && !outgoing.isClosed;
            ended();
            StatusMapping.close(caller, isRelaying ? StatusMapping.toInterruption(method(), reason) : reason);
        }
    }

    private void ended() {
        hasEnded = true;
        session.close();
        connection.ended(this);
        requests.stop();
        requests.release();
        if (outgoing == null || outgoing.isClosed) {
            return;
        }
        ClientCall<?, ?> call = outgoing.call;
        Runnable cancel = () -> {
            call.cancel("the original call has ended", null);
            // gRPC ignores the cancellation if the connection is lost. Only reading then frees the buffered responses.
            call.request(Integer.MAX_VALUE);
        };
        // gRPC reports the end of a connection before it cancels the calls.
        if (holdsLeases && !peer.hasClosed()) {
            detach();
            connection.afterGracePeriod(cancel);
        } else {
            cancel.run();
        }
    }

    private void detach() {
        if (!isDetached) {
            isDetached = true;
            outgoing.call.sendMessage(ConsumeRequest.newBuilder()
                    .setDetach(Detach.getDefaultInstance())
                    .build()
                    .toByteString()
                    .newInput());
        }
    }

    @Override
    public void onMessage(InputStream message) {
        if (localListener != null) {
            localListener.onMessage(message);
            return;
        }
        if (hasEnded || endReason != null) {
            return;
        }
        InputStream request = awaitsInit ? inspectInit(message) : message;
        if (!requests.tryForward(request, RawBytes.length(request))) {
            endNow(StatusMapping.toException(forwarding.memory().refusal()));
        }
    }

    private InputStream inspectInit(InputStream message) {
        InputStream init = RawBytes.buffered(message);
        awaitsInit = false;
        holdsLeases = !isHalfClosed && RequestAddress.beginsQueueStream(RawBytes.peek(init));
        return init;
    }

    @Override
    public void onHalfClose() {
        if (localListener != null) {
            localListener.onHalfClose();
            return;
        }
        holdsLeases = false;
        boolean isFirst = !isHalfClosed;
        isHalfClosed = true;
        if (isFirst && !hasEnded && outgoing != null && outgoing.isReached) {
            outgoing.call.halfClose();
        }
    }

    @Override
    public void onCancel() {
        callerEnded();
        if (localListener != null) {
            localListener.onCancel();
        }
    }

    @Override
    public void onComplete() {
        callerEnded();
        if (localListener != null) {
            localListener.onComplete();
        }
    }

    /** Releases the call's resources after the call has completed or the caller has cancelled it. */
    private void callerEnded() {
        if (!hasEnded) {
            holdsLeases &= peer.isDropped();
            ended();
        }
    }

    @Override
    public void onReady() {
        if (localListener != null) {
            localListener.onReady();
        } else if (outgoing != null && !hasEnded) {
            outgoing.requestResponse();
        }
    }

    /** Relays the caller's requests to the leader. */
    private final class Requests extends ForwardedMessages {

        Requests() {
            super(forwarding.memory(), forwarding.metrics(), loop);
        }

        @Override
        boolean isReceiverReady() {
            return !hasEnded && outgoing != null && outgoing.isReached && outgoing.call.isReady();
        }

        @Override
        void requestNext() {
            caller.request(1);
        }

        @Override
        void send(InputStream message) {
            outgoing.call.sendMessage(message);
        }
    }

    /** One attempt to make the outgoing call to the leader. Relays the leader's responses to the caller. */
    private final class OutgoingCall extends ClientCall.Listener<InputStream> {

        private final LeaderConnection.Link link;
        private final ClientCall<InputStream, InputStream> call;

        /** Whether the next response has been requested but has not arrived yet. */
        private boolean isResponseRequested;

        /** Whether the leader may have received the call. */
        private boolean isReached;

        private boolean isClosed;

        OutgoingCall(LeaderConnection.Link link) {
            this.link = link;
            this.call = link.channel()
                    .newCall(
                            RawBytes.forwarded(method.getMethodDescriptor()),
                            CallOptions.DEFAULT.withWaitForReady().withExecutor(connection::run));
        }

        void start() {
            Metadata copy = new Metadata();
            copy.merge(headers);
            forwarding.addForwardingHeaders(copy, session, ClientAddress.ofCall(context));
            call.start(this, copy);
            requestResponse();
        }

        /**
         * Starts relaying requests once the call has a stream on a connection to the leader. Repeated calls do nothing.
         */
        private void reached() {
            if (isReached) {
                return;
            }
            isReached = true;
            connection.reached(ForwardedCall.this);
            forwarding.metrics().call();
            forwardFirstRequest();
            if (isObsolete()) {
                return;
            }
            if (isHalfClosed) {
                call.halfClose();
            } else {
                requests.requestIfReady();
            }
        }

        private void forwardFirstRequest() {
            if (first != null) {
                InputStream message = first;
                first = null;
                ForwardedCall.this.onMessage(message);
            }
        }

        private boolean isObsolete() {
            return hasEnded || outgoing != this;
        }

        @Override
        public void onReady() {
            if (!isObsolete()) {
                reached();
                requests.requestIfReady();
            }
        }

        @Override
        public void onHeaders(Metadata responseHeaders) {
            if (!isObsolete()) {
                reached();
                caller.sendHeaders(responseHeaders);
            }
        }

        @Override
        public void onMessage(InputStream message) {
            if (!isObsolete()) {
                isResponseRequested = false;
                forwarding.metrics().bytes(RawBytes.length(message));
                caller.sendMessage(message);
                requestResponse();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            isClosed = true;
            if (isObsolete()) {
                return;
            }
            if (!isReached && !hasRetried && status.getCode() == Code.UNAVAILABLE) {
                hasRetried = true;
                outgoing = null;
                connection.retry(ForwardedCall.this);
                return;
            }
            if (LeaderConnection.Link.isConnectionLoss(status, trailers)) {
                endNow(link.lost(method(), status.getDescription()));
                return;
            }
            ended();
            if (endReason != null && (status.isOk() || isDetached)) {
                StatusMapping.close(caller, endReason);
            } else {
                caller.close(status, trailers);
            }
        }

        /**
         * Requests the next response from the leader if the caller is ready to receive it. Responses need no forwarding
         * budget, because they are relayed one at a time and charged to the {@code SendBuffers} like local responses.
         */
        private void requestResponse() {
            if (!isResponseRequested && !isObsolete() && caller.isReady()) {
                isResponseRequested = true;
                call.request(1);
            }
        }
    }
}
