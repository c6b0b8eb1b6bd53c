package io.mq.client.internal.stream;

import io.mq.client.MqException;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Times;
import io.mq.proto.KeepConnectionRequest;
import io.mq.proto.KeepConnectionResponse;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.Status;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.util.concurrent.CompletableFuture;

/**
 * Opens a connection record and keeps it alive with heartbeats. Confined to the event loop, except for {@link #start},
 * {@link #stop} and {@link #ended}.
 */
public final class KeepAliveStream implements ReconnectingStream.Owner<KeepAliveStream.Call> {

    /** The server counts as unresponsive when this many heartbeats have had no response. */
    private static final int UNANSWERED_MAX = 3;

    private final Connection connection;
    private final long id;
    private final ReconnectingStream<Call> stream;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private ClientLoop.Timer heartbeats = () -> {};
    private boolean wasOpened;

    public KeepAliveStream(Connection connection, long id) {
        this.connection = connection;
        this.id = id;
        this.stream = new ReconnectingStream<>(connection, this);
    }

    /** Returns a future that completes when the server has stored the record. */
    public CompletableFuture<Void> start() {
        connection.loop().execute(stream::start);
        return stream.firstOutcome();
    }

    @Override
    public void start(Call call) {
        call.grpc.start(call, new Metadata());
        call.grpc.request(Integer.MAX_VALUE);
        call.send();
    }

    /** Returns a future that completes when the stream is stopped, and fails if the record is lost. */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    public void stop() {
        ended.complete(null);
        connection.loop().execute(() -> end(Errors.closed("the connection record")));
    }

    private void end(MqException why) {
        heartbeats.cancel();
        stream.close(why, false);
        ended.completeExceptionally(why);
    }

    @Override
    public Call create() {
        return new Call();
    }

    @Override
    public void interrupted() {
        heartbeats.cancel();
    }

    /** A single {@code KeepConnection} call. */
    public final class Call extends ClientCall.Listener<KeepConnectionResponse> implements ReconnectingStream.Call {

        private final ClientCall<KeepConnectionRequest, KeepConnectionResponse> grpc = connection
                .channel()
                .newCall(MessageQueueServiceGrpc.getKeepConnectionMethod(), connection.streamOptions());
        private int unanswered;

        private void send() {
            if (stream.currentCall() != this) {
                return;
            }
            if (unanswered++ == UNANSWERED_MAX) {
                stream.restart("the server stopped responding to heartbeats");
            } else {
                grpc.sendMessage(KeepConnectionRequest.newBuilder()
                        .setConnectionId(id)
                        .setResume(wasOpened)
                        .build());
            }
        }

        @Override
        public void onMessage(KeepConnectionResponse response) {
            unanswered = 0;
            if (stream.currentCall() == this && !stream.isOpen()) {
                wasOpened = true;
                stream.opened(() ->
                        heartbeats = connection.loop().every(Times.of(response.getHeartbeatInterval()), this::send));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (stream.currentCall() != this) {
                return;
            }
            MqException why = Errors.of(status, trailers);
            if (stream.shouldReconnect(why) && (wasOpened || !why.reason().equals("LIMIT_REACHED"))) {
                stream.lost(why);
            } else {
                end(why);
            }
        }

        @Override
        public void halfClose() {
            grpc.halfClose();
        }

        @Override
        public void cancel(String why) {
            grpc.cancel(why, null);
        }
    }
}
