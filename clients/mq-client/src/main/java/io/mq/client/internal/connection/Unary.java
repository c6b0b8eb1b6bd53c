package io.mq.client.internal.connection;

import io.mq.client.MqException;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Reasons;
import io.mq.shaded.io.grpc.CallOptions;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.ConnectivityState;
import io.mq.shaded.io.grpc.Context;
import io.mq.shaded.io.grpc.ManagedChannel;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.stub.ClientCalls;
import io.mq.shaded.io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Makes unary gRPC calls with the client's deadline. */
public final class Unary {

    /** How long a repeatable call may wait for a former leader. A healthy one responds well within this time. */
    private static final Duration FORMER_LEADER_WAIT = Duration.ofSeconds(1);

    /** About the time that the client needs to move to another node. */
    private static final Duration BEHIND_RETRY = Duration.ofMillis(200);

    private Unary() {}

    /**
     * Starts a call. The returned future completes on a callback thread, with the response or an {@code MqException}.
     */
    public static <Q, A> CompletableFuture<A> call(Connection connection, MethodDescriptor<Q, A> method, Q request) {
        return connection.callbacks().expose(callInternally(connection, method, request));
    }

    /** Like {@link #call}, but the future completes on the event loop, and its failure is not converted. */
    public static <Q, A> CompletableFuture<A> callInternally(
            Connection connection, MethodDescriptor<Q, A> method, Q request) {
        return callInternally(connection, method, request, false);
    }

    /** @param isRepeatable whether the caller retries a cancelled call, so that it need not wait for a former leader */
    static <Q, A> CompletableFuture<A> callInternally(
            Connection connection, MethodDescriptor<Q, A> method, Q request, boolean isRepeatable) {
        if (connection.isClosed()) {
            // Fail immediately. The event loop has stopped, so the call would never complete.
            return CompletableFuture.failedFuture(Errors.closed("the client"));
        }
        CompletableFuture<A> response = new CompletableFuture<>();
        connection.resetConnectBackoff();
        ContextAdapter.startCall(
                connection.unaryOptions(),
                response,
                options -> attempt(connection, method, request, options, isRepeatable, response));
        ClientLoop.clearThreadLocals();
        return response;
    }

    /** Repeats the call while nodes are too far behind to decide on it. Such a call has had no effect. */
    private static <Q, A> void attempt(
            Connection connection,
            MethodDescriptor<Q, A> method,
            Q request,
            CallOptions options,
            boolean isRepeatable,
            CompletableFuture<A> response) {
        ManagedChannel channel = connection.channel();
        ClientCall<Q, A> call = channel.newCall(method, options);
        CompletableFuture<A> outcome = new CompletableFuture<>();
        Runnable retry =
                Context.current().wrap(() -> attempt(connection, method, request, options, isRepeatable, response));
        var _ = outcome.whenComplete((value, failure) -> {
            if (failure == null) {
                response.complete(value);
                return;
            }
            MqException why = Errors.of(failure);
            if (why.reason().equals(Reasons.NOT_LEADER)) {
                // The watch moves the client to a node that is fit to serve it.
                connection.watch().start();
            }
            if (!connection.isClosed()
                    && "behind".equals(why.metadata().get("replica"))
                    && options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS) > 2 * BEHIND_RETRY.toNanos()) {
                connection.loop().after(BEHIND_RETRY, retry, () -> response.completeExceptionally(failure));
            } else {
                response.completeExceptionally(failure);
            }
        });
        start(call, request, outcome);
        if (isRepeatable) {
            connection.loop().execute(() -> cancelOnReroute(connection, channel, call, outcome));
        }
    }

    /**
     * Like {@link #callInternally}, but for frequent, repeatable calls. The call starts on the event loop, where Netty's buffers are
     * cached, and goes directly to the leader once that is known. As with a stream, the caller's gRPC context does not
     * apply.
     */
    public static <Q, A> CompletableFuture<A> callOnLoop(
            Connection connection, MethodDescriptor<Q, A> method, Q request) {
        if (connection.isClosed()) {
            return CompletableFuture.failedFuture(Errors.closed("the client"));
        }
        CompletableFuture<A> response = new CompletableFuture<>();
        connection.loop().execute(() -> {
            connection.watch().start();
            ManagedChannel channel = connection.channel();
            // A reset also resolves the servers' names again, which is too costly for every call.
            if (channel.getState(false) != ConnectivityState.READY) {
                connection.resetConnectBackoff();
            }
            ClientCall<Q, A> call = channel.newCall(method, connection.unaryOptions());
            start(call, request, response);
            cancelOnReroute(connection, channel, call, response);
        });
        return response;
    }

    /** A frozen leader keeps its connections open, so the call would otherwise last until its deadline. */
    @SuppressWarnings("ReferenceEquality") // A channel is an identity.
    public static void cancelOnReroute(
            Connection connection, ManagedChannel channel, ClientCall<?, ?> call, CompletableFuture<?> response) {
        Route.RouteListener listener = unresponsive -> {
            if (channel == unresponsive || channel != connection.channel()) {
                connection.loop().after(FORMER_LEADER_WAIT, () -> call.cancel("the leader has changed", null));
            }
        };
        connection.route().add(listener);
        var _ = response.whenCompleteAsync(
                (value, failure) -> connection.route().remove(listener), connection.loop());
    }

    private static <Q, A> void start(ClientCall<Q, A> call, Q request, CompletableFuture<A> response) {
        ClientCalls.asyncUnaryCall(call, request, new StreamObserver<>() {
            private A value;

            @Override
            public void onNext(A received) {
                value = received;
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                response.complete(value);
            }
        });
    }
}
