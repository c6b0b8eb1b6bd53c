package io.mq.grpc.auth;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.mq.core.broker.client.ClientCall;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.client.ClientRegistry;
import io.mq.core.broker.client.ClientSocket;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.Session;
import io.mq.grpc.transport.EndableCall;
import io.mq.grpc.wire.CallOrigin;
import io.mq.grpc.wire.StatusMapping;
import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A connection's entry in the {@link ClientRegistry}. Attributes each call to its client, and closes the connection at
 * an operator's request.
 *
 * <p>Confined to the connection's event loop.
 */
final class ListedConnection {

    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    /** How long the client has to read why its streams ended, and to receive the results of calls in progress. */
    private static final long CLOSE_GRACE_MILLIS = 1_000;

    private final ClientRegistry registry;
    private final Channel socket;
    private final ClientSocket entry;
    private final Set<EndableCall<?, ?>> consumers = new HashSet<>();
    private boolean isDisconnected;

    ListedConnection(ClientRegistry registry, Channel socket) {
        this.registry = registry;
        this.socket = socket;
        this.entry = registry.add(
                CallOrigin.address(socket.remoteAddress()),
                () -> socket.eventLoop().execute(this::disconnect));
        socket.closeFuture().addListener(closed -> registry.remove(entry));
    }

    /** @param mayForward whether the peer may name another client as the origin of the call */
    Session attribute(Session session, Metadata headers, boolean mayForward) {
        if (mayForward && headers.containsKey(CallOrigin.FORWARDED_BY)) {
            registry.remove(entry);
            return Optional.ofNullable(headers.get(CallOrigin.CLIENT))
                    .flatMap(ClientInfo::fromHeader)
                    .map(session::of)
                    .orElse(session);
        }
        return session.of(entry.called(session.userName(), () -> Objects.toString(headers.get(USER_AGENT), "")));
    }

    /** Starts a consumer stream in such a way that {@link #disconnect} can end it. */
    <Q, A> Listener<Q> startConsumer(
            ServerCall<Q, A> call, Session session, Function<ServerCall<Q, A>, Listener<Q>> start) {
        EndableCall<Q, A> endable = new EndableCall<>(call);
        consumers.add(endable);
        // gRPC cancels the context however the call ends.
        Context.current()
                .addListener(
                        ended -> {
                            consumers.remove(endable);
                            session.clientCall().ifPresent(ClientCall::end);
                        },
                        socket.eventLoop());
        return new SimpleForwardingServerCallListener<>(start.apply(endable)) {
            @Override
            public void onComplete() {
                // The handler has not closed the call itself, so it must clean up as after a lost connection.
                if (isDisconnected) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }

    /**
     * Consumers get an error that clients do not retry. After a mere loss of the connection, a stuck consumer would
     * reconnect, renew its leases and take its partitions back.
     */
    private void disconnect() {
        isDisconnected = true;
        BrokerException reason = BrokerException.of(
                Reason.CLIENT_DISCONNECTED,
                "an operator closed this consumer's connection; start the consumer again to resume");
        List.copyOf(consumers).forEach(call -> call.end(StatusMapping.toException(reason)));
        // The HTTP/2 handler sends GOAWAY and then waits for open streams, so the second close bypasses it.
        var _ = socket.close();
        var _ = socket.eventLoop()
                .schedule(() -> socket.unsafe().close(socket.newPromise()), CLOSE_GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
