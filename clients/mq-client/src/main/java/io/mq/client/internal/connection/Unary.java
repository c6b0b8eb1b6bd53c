package io.mq.client.internal.connection;

import io.mq.client.internal.support.Errors;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.stub.ClientCalls;
import io.mq.shaded.io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Makes unary gRPC calls with the client's deadline. */
public final class Unary {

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
        if (connection.isClosed()) {
            // Fail immediately. The event loop has stopped, so the call would never complete.
            return CompletableFuture.failedFuture(Errors.closed("the client"));
        }
        CompletableFuture<A> response = new CompletableFuture<>();
        connection.resetConnectBackoff();
        ContextAdapter.startCall(
                connection.unaryOptions(),
                response,
                options -> start(connection.channel().newCall(method, options), request, response));
        ClientLoop.clearThreadLocals();
        return response;
    }

    /**
     * Like {@link #callInternally}, but for frequent calls. The call starts on the event loop, where Netty's buffers are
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
            connection.resetConnectBackoff();
            start(connection.channel().newCall(method, connection.unaryOptions()), request, response);
        });
        return response;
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
