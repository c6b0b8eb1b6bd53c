package io.mq.grpc.auth;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.mq.core.config.RequestOrigin;
import io.mq.core.session.Session;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.core.tls.NodeTls;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.CallOrigin;
import io.mq.grpc.wire.RawBytes;
import io.mq.grpc.wire.StatusMapping;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import javax.net.ssl.SSLSession;

/**
 * An interceptor that authenticates each call before any request is read, and stores the caller's {@link Session} in
 * the call's context. The session counts the call's messages for its client.
 */
public final class AuthInterceptor implements ServerInterceptor {

    public static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The header that identifies the original caller of a forwarded call. */
    public static final Metadata.Key<String> CALLER =
            Metadata.Key.of(ForwardedCaller.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Session> SESSION = Context.key("session");

    private final Sessions sessions;
    private final MethodPermissions permissions;
    private final EventLoops loops;
    private final DelayedRejections rejections = new DelayedRejections();

    public AuthInterceptor(Sessions sessions, MethodPermissions permissions, EventLoops loops) {
        this.sessions = sessions;
        this.permissions = permissions;
        this.loops = loops;
    }

    /** Returns the session of the current call. */
    public Session currentSession() {
        Session session = SESSION.get();
        return session == null ? sessions.unauthenticated() : session;
    }

    /** Returns the session of the current call, or empty if the call skipped authentication. */
    public Optional<Session> sessionIfAuthenticated() {
        return Optional.ofNullable(SESSION.get());
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!sessions.isOn()) {
            return start(call, headers, next, sessions.unauthenticated(), true);
        }
        if (permissions.allowsAnonymous(method)) {
            return next.startCall(call, headers);
        }
        Credentials credentials = credentials(call.getAttributes(), headers);
        CompletableFuture<Session> authenticated = sessions.signIn(credentials);
        Supplier<Listener<Q>> begin = () -> {
            if (authenticated.isCompletedExceptionally()) {
                return refuse(
                        call,
                        credentials,
                        authenticated.handle((none, failure) -> failure).join());
            }
            Session session = authenticated.join();
            permissions.authorize(method, session);
            ClientConnections.loginThrottleOf(call).ifPresent(ConnectionLoginThrottle::loginSucceeded);
            sessions.admit(ClientConnections.of(call), credentials, session);
            return start(call, headers, next, session, sessions.mayForward(credentials, session));
        };
        if (authenticated.isDone()) {
            return beginOrRefuse(call, begin);
        }
        Context context = Context.current();
        PendingCall<Q> pending = new PendingCall<>();
        var _ = authenticated.whenCompleteAsync(
                (session, failure) -> context.run(() -> beginLate(call, pending, begin)), loops.current());
        return pending;
    }

    private static <Q, A> Listener<Q> start(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next, Session caller, boolean mayForward) {
        Optional<ListedConnection> connection = ClientConnections.listed(call);
        Session session = connection.isEmpty() ? caller : connection.get().attribute(caller, headers, mayForward);
        Context context = Context.current().withValue(SESSION, session);
        return connection.isPresent() && CallOrigin.isConsumer(call)
                ? connection
                        .get()
                        .startConsumer(
                                call, session, endable -> Contexts.interceptCall(context, endable, headers, next))
                : Contexts.interceptCall(context, call, headers, next);
    }

    private <Q> Listener<Q> refuse(ServerCall<Q, ?> call, Credentials credentials, Throwable reason) {
        ClientConnections.loginThrottleOf(call)
                .filter(throttle -> !sessions.proxies().contains(peer(call.getAttributes())))
                .ifPresent(throttle -> credentials.authorization().ifPresent(throttle::loginFailed));
        rejections.refuse(reason, loops.currentOrNext(), () -> StatusMapping.close(call, reason));
        return new Listener<>() {};
    }

    /**
     * Starts a call whose authentication finished after {@code interceptCall} had returned. gRPC cannot catch
     * exceptions at that point, so this method closes the call itself if the start fails.
     */
    private static <Q> void beginLate(ServerCall<Q, ?> call, PendingCall<Q> pending, Supplier<Listener<Q>> begin) {
        try {
            pending.begin(() -> beginOrRefuse(call, begin));
        } catch (RuntimeException | Error e) {
            StatusMapping.close(call, e);
        }
    }

    /**
     * Starts the call's handler. If the start fails, closes the call and returns a listener that ignores all events.
     */
    private static <Q> Listener<Q> beginOrRefuse(ServerCall<Q, ?> call, Supplier<Listener<Q>> begin) {
        try {
            return begin.get();
        } catch (RuntimeException e) {
            StatusMapping.close(call, e);
            return new Listener<>() {};
        }
    }

    private Credentials credentials(Attributes attributes, Metadata headers) {
        return new Credentials(
                Optional.ofNullable(headers.get(AUTHORIZATION)),
                certificates(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)),
                RequestOrigin.of(sessions.proxies(), peer(attributes), name -> values(headers, name))
                        .address(),
                Optional.ofNullable(headers.get(CALLER)),
                attributes.get(ClientConnections.PASSWORDS));
    }

    private static String peer(Attributes attributes) {
        SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return remote instanceof InetSocketAddress inet ? inet.getAddress().getHostAddress() : "";
    }

    private static List<String> values(Metadata headers, String name) {
        Iterable<String> values = headers.getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
        return values == null
                ? List.of()
                : StreamSupport.stream(values.spliterator(), false).toList();
    }

    private static List<X509Certificate> certificates(SSLSession session) {
        return session == null ? List.of() : NodeTls.clientCertificates(session);
    }

    /**
     * A listener that buffers a call's events during authentication, and replays them once the handler has started. The
     * events can include messages, although this listener requests none, because the handler may request messages
     * before it has finished starting.
     */
    private static final class PendingCall<Q> extends Listener<Q> {

        private final Deque<Consumer<Listener<Q>>> events = new ArrayDeque<>();

        /** Null until the handler has started. */
        private Listener<Q> handler;

        private boolean hasEnded;

        void begin(Supplier<Listener<Q>> start) {
            if (hasEnded) {
                return;
            }
            Listener<Q> started = start.get();
            for (Consumer<Listener<Q>> event = events.poll(); event != null; event = events.poll()) {
                event.accept(started);
            }
            handler = started;
        }

        private void dispatch(Consumer<Listener<Q>> event) {
            if (handler != null) {
                event.accept(handler);
            } else if (!hasEnded) {
                events.add(event);
            }
        }

        @Override
        @SuppressWarnings("unchecked") // One stream replaces another.
        public void onMessage(Q message) {
            // gRPC releases an unparsed message as soon as this method returns.
            Q kept = handler == null && message instanceof InputStream raw ? (Q) RawBytes.buffered(raw) : message;
            dispatch(listener -> listener.onMessage(kept));
        }

        @Override
        public void onHalfClose() {
            dispatch(Listener::onHalfClose);
        }

        @Override
        public void onCancel() {
            dispatch(Listener::onCancel);
            hasEnded = true;
        }

        @Override
        public void onComplete() {
            dispatch(Listener::onComplete);
            hasEnded = true;
        }

        @Override
        public void onReady() {
            dispatch(Listener::onReady);
        }
    }
}
