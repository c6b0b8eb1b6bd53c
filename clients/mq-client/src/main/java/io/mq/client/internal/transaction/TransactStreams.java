package io.mq.client.internal.transaction;

import io.grpc.Status.Code;
import io.mq.client.MqException;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.client.internal.support.Errors;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactStreamRequest;
import io.mq.proto.TransactStreamResponse;
import io.mq.proto.TransactionOffset;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.ManagedChannel;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.Status;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the commits, prepares and decisions of a busy client on {@code TransactStream} calls, which saves the setup of
 * a call for each. A stream has one request at a time, so its status is the result of that request.
 *
 * <p>A stream is opened only shortly after a success, and is used for a second at most. Unary calls therefore still
 * wait out outages, and fresh credentials and new routes take effect without further work here.
 *
 * <p>{@link #call} and {@link #close} are thread-safe. The rest is confined to the event loop.
 */
final class TransactStreams {

    private static final Duration LIFETIME_MAX = Duration.ofSeconds(1);

    /** Leaves most of a connection's 1,000 calls to others. Further concurrent requests are unary calls. */
    private static final int STREAMS_MAX = 64;

    /** Larger requests gain nothing, and as unary calls they can wait for memory at the server. */
    private static final int REQUEST_BYTES_MAX = 64 << 10;

    /** How long to use unary calls after a server or proxy has refused a stream. */
    private static final Duration UNSUPPORTED_PAUSE = Duration.ofMinutes(1);

    /** The same after any other failure. gRPC resets a failed stream, and the server limits a connection's resets. */
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

    private final Connection connection;
    private final Duration lifetime;
    private final Deque<Stream> idle = new ArrayDeque<>();
    private int open;
    private boolean isClosed;

    /** The {@link System#nanoTime} until which the last success allows streams. */
    private long busyUntilNanos = System.nanoTime();

    private long pausedUntilNanos = busyUntilNanos;

    TransactStreams(Connection connection) {
        this.connection = connection;
        // A stream's deadline is the client's plus the lifetime, so the lifetime must be short in comparison.
        this.lifetime = Duration.ofNanos(
                Math.min(LIFETIME_MAX.toNanos(), connection.deadline().toNanos() / 4));
    }

    /** Makes a repeatable call, on a stream if that is possible. The future completes on the event loop. */
    <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        Optional<TransactStreamRequest> streamed = wrap(request);
        if (streamed.isEmpty() || connection.isClosed()) {
            return Unary.callOnLoop(connection, method, request);
        }
        CompletableFuture<Void> onLoop = new CompletableFuture<>();
        CompletableFuture<A> response = onLoop.thenCompose(started -> send(method, request, streamed.get()))
                .whenComplete((value, failure) ->
                        busyUntilNanos = System.nanoTime() + (failure == null ? lifetime.toNanos() : 0));
        connection.loop().execute(() -> onLoop.complete(null));
        return response;
    }

    /** Returns empty if the request needs a unary call. */
    private static Optional<TransactStreamRequest> wrap(Object request) {
        TransactStreamRequest.Builder wrapped = TransactStreamRequest.newBuilder();
        switch (request) {
            case TransactRequest transact
            when transact.getOffsetsList().stream().allMatch(TransactionOffset::hasGeneration) ->
                wrapped.setTransact(transact);
            case PrepareTransactionRequest prepare -> wrapped.setPrepare(prepare);
            case DecideTransactionRequest decide -> wrapped.setDecide(decide);
            default -> {
                return Optional.empty();
            }
        }
        return Optional.of(wrapped.build()).filter(built -> built.getSerializedSize() <= REQUEST_BYTES_MAX);
    }

    private static Object unwrap(TransactStreamResponse response) {
        return switch (response.getResponseCase()) {
            case TRANSACT -> response.getTransact();
            case PREPARE -> response.getPrepare();
            case DECIDE -> response.getDecide();
            case RESPONSE_NOT_SET ->
                throw Errors.of(Status.INTERNAL.withDescription("the response is empty"), new Metadata());
        };
    }

    @SuppressWarnings("unchecked") // The server answers each kind of request with the response of its unary call.
    private <Q, A> CompletableFuture<A> send(MethodDescriptor<Q, A> method, Q request, TransactStreamRequest streamed) {
        connection.loop().piggyback().send();
        Optional<Stream> stream = acquire();
        if (stream.isEmpty()) {
            return Unary.callOnLoop(connection, method, request);
        }
        return stream.get()
                .send(streamed)
                .thenApply(response -> (A) unwrap(response))
                .exceptionallyCompose(failure -> recover(method, request, Errors.of(failure)));
    }

    /** Repeats a request as a unary call if the failure concerns the stream, and not the request. */
    private <Q, A> CompletableFuture<A> recover(MethodDescriptor<Q, A> method, Q request, MqException failure) {
        Code code = failure.code();
        // A proxy may not know the method, or forbid it.
        boolean isUnsupported =
                failure.reason().isEmpty() && (code == Code.UNIMPLEMENTED || code == Code.PERMISSION_DENIED);
        pausedUntilNanos = System.nanoTime() + (isUnsupported ? UNSUPPORTED_PAUSE : FAILURE_PAUSE).toNanos();
        // A new call gets a new token.
        return isUnsupported || code == Code.UNAUTHENTICATED
                ? Unary.callOnLoop(connection, method, request)
                : CompletableFuture.failedFuture(failure);
    }

    @SuppressWarnings("ReferenceEquality") // A channel is an identity.
    private Optional<Stream> acquire() {
        long now = System.nanoTime();
        if (isClosed || now - busyUntilNanos >= 0 || now - pausedUntilNanos < 0) {
            return Optional.empty();
        }
        for (Stream stream = idle.pollFirst(); stream != null; stream = idle.pollFirst()) {
            if (stream.channel == connection.channel()) {
                return Optional.of(stream);
            }
            stream.retire();
        }
        if (open == STREAMS_MAX) {
            return Optional.empty();
        }
        Stream stream = new Stream(connection.channel());
        stream.start();
        return Optional.of(stream);
    }

    /** Ends the streams, which would otherwise delay the shutdown of their channels. */
    void close() {
        connection.loop().execute(() -> {
            isClosed = true;
            List.copyOf(idle).forEach(Stream::retire);
        });
    }

    private final class Stream extends ClientCall.Listener<TransactStreamResponse> {

        private final ManagedChannel channel;
        private final ClientCall<TransactStreamRequest, TransactStreamResponse> call;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private ClientLoop.Timer expiry = () -> {};

        /** The response to the running request. Null while the stream is idle. */
        private CompletableFuture<TransactStreamResponse> pending;

        /** The status with which the stream has ended, or null. */
        private MqException failure;

        private boolean isRetired;

        Stream(ManagedChannel channel) {
            this.channel = channel;
            this.call = channel.newCall(
                    MessageQueueServiceGrpc.getTransactStreamMethod(),
                    connection
                            .streamOptions()
                            .withDeadlineAfter(
                                    connection.deadline().plus(lifetime).toNanos(), TimeUnit.NANOSECONDS));
        }

        void start() {
            expiry = connection.loop().after(lifetime, this::retire);
            open++;
            call.start(this, new Metadata());
            Unary.cancelOnReroute(connection, channel, call, ended);
        }

        CompletableFuture<TransactStreamResponse> send(TransactStreamRequest request) {
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<TransactStreamResponse> response = new CompletableFuture<>();
            pending = response;
            call.request(1);
            call.sendMessage(request);
            return response;
        }

        /** Takes no further requests. The server answers the running one before it ends the stream. */
        void retire() {
            if (!isRetired) {
                isRetired = true;
                idle.remove(this);
                call.halfClose();
            }
        }

        @Override
        public void onMessage(TransactStreamResponse response) {
            CompletableFuture<TransactStreamResponse> answered = pending;
            pending = null;
            if (isClosed) {
                retire();
            } else if (!isRetired) {
                idle.addFirst(this);
            }
            answered.complete(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            isRetired = true;
            open--;
            idle.remove(this);
            expiry.cancel();
            ended.complete(null);
            failure = Errors.of(
                    status.isOk() ? Status.UNAVAILABLE.withDescription("the stream has ended") : status, trailers);
            if (pending != null) {
                pending.completeExceptionally(failure);
            }
        }
    }
}
