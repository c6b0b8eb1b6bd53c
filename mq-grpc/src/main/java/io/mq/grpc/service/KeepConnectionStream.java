package io.mq.grpc.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mq.core.broker.connection.Connections;
import io.mq.core.session.ConnectionSession;
import io.mq.grpc.wire.StatusMapping;
import io.mq.grpc.wire.Times;
import io.mq.proto.KeepConnectionRequest;
import io.mq.proto.KeepConnectionResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Handles a KeepConnection call, one request at a time. Confined to the call's event loop. */
final class KeepConnectionStream extends ServerCall.Listener<KeepConnectionRequest> {

    private final ServerCall<KeepConnectionRequest, KeepConnectionResponse> call;
    private final ConnectionSession session;
    private final Connections connections;
    private final Executor loop;
    private long id;

    /** This stream's epoch. Null before the first request. */
    private CompletableFuture<Long> opened;

    /** Completes when the last request has been answered. gRPC may report a half-close before that. */
    private CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);

    private boolean hasEnded;

    private KeepConnectionStream(
            ServerCall<KeepConnectionRequest, KeepConnectionResponse> call,
            ConnectionSession session,
            Connections connections,
            Executor loop) {
        this.call = call;
        this.session = session;
        this.connections = connections;
        this.loop = loop;
    }

    /** @param call must ignore a second close, as the calls of {@link LongLivedCalls} do */
    static KeepConnectionStream start(
            ServerCall<KeepConnectionRequest, KeepConnectionResponse> call,
            ConnectionSession session,
            Connections connections,
            Executor loop) {
        call.request(1);
        return new KeepConnectionStream(call, session, connections, loop);
    }

    @Override
    public void onMessage(KeepConnectionRequest request) {
        boolean isFirst = opened == null;
        if (isFirst) {
            id = request.getConnectionId();
            opened = CompletableFuture.completedFuture(request.getResume())
                    .thenComposeAsync(isResume -> session.open(id, isResume), loop);
        }
        answered = opened.thenAcceptAsync(epoch -> respond(epoch, isFirst), loop)
                .exceptionallyAsync(
                        failure -> {
                            StatusMapping.close(call, StatusMapping.toException(failure));
                            return null;
                        },
                        loop);
    }

    private void respond(long epoch, boolean isFirst) {
        if (hasEnded) {
            return;
        }
        session.requireAllowed();
        connections.heartbeat(id, epoch);
        if (isFirst) {
            call.sendHeaders(new Metadata());
        }
        // Drop the response if the client is not reading, so that none pile up.
        if (isFirst || call.isReady()) {
            call.sendMessage(KeepConnectionResponse.newBuilder()
                    .setHeartbeatInterval(Times.toProto(connections.heartbeatInterval()))
                    .build());
        }
        call.request(1);
    }

    @Override
    public void onHalfClose() {
        var _ = answered.thenRunAsync(() -> call.close(Status.OK, new Metadata()), loop);
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public void onComplete() {
        hasEnded = true;
        if (opened != null) {
            var _ = opened.thenAcceptAsync(epoch -> connections.streamEnded(id, epoch), loop);
        }
    }
}
