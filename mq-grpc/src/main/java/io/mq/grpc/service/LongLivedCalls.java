package io.mq.grpc.service;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.mq.core.error.BrokerException;
import io.mq.core.session.Session;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.transport.EndableCall;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.transport.OpenStreams;
import io.mq.grpc.wire.StatusMapping;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * An interceptor that ends long-lived streams, such as health watches and reflection, at shutdown or when they are no
 * longer authorized. These streams have no work to finish and must not delay the shutdown.
 *
 * <p>Thread-safe.
 */
public final class LongLivedCalls implements ServerInterceptor {

    private final EventLoops loops;
    private final AuthInterceptor auth;
    private final OpenStreams<LongLivedCall<?>> open = new OpenStreams<>();

    public LongLivedCalls(EventLoops loops, AuthInterceptor auth) {
        this.loops = loops;
        this.auth = auth;
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        EndableCall<Q, A> endable = new EndableCall<>(call);
        Listener<Q> handler = next.startCall(endable, headers);
        LongLivedCall<Q> opened = open.open(onEnded ->
                new LongLivedCall<>(handler, endable, auth.sessionIfAuthenticated(), loops.current(), onEnded));
        return opened;
    }

    /** Ends all open streams, and any that are opened later. Called at shutdown. */
    public void endAll() {
        open.endAll("use another node, or retry after this node restarts");
    }

    private static final class LongLivedCall<Q> extends SimpleForwardingServerCallListener<Q>
            implements OpenStreams.Stream {

        private final EndableCall<Q, ?> call;
        private final Executor loop;
        private final Optional<Session> session;
        private final Runnable onEnded;

        /** @param loop the call's event loop, on which this constructor must run */
        LongLivedCall(
                Listener<Q> handler,
                EndableCall<Q, ?> call,
                Optional<Session> authenticated,
                Executor loop,
                Runnable onEnded) {
            super(handler);
            this.session = authenticated.map(known -> known.longLived(this::endLater));
            this.call = call;
            this.loop = loop;
            this.onEnded = onEnded;
        }

        @Override
        public void begin() {}

        @Override
        public void endLater(BrokerException reason) {
            loop.execute(() -> call.end(StatusMapping.toException(reason)));
        }

        private void ended() {
            session.ifPresent(Session::close);
            onEnded.run();
        }

        @Override
        public void onCancel() {
            ended();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            ended();
            super.onComplete();
        }
    }
}
