package io.mq.grpc.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mq.core.error.BrokerException;
import io.mq.core.session.Session;
import io.mq.grpc.transport.OpenStreams;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.TransactStreamRequest;
import io.mq.proto.TransactStreamResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Handles a TransactStream call, one request at a time. The next request is read only when the client is reading the
 * responses.
 *
 * <p>A refusal tells the client that its request has not taken effect, so a shutdown, a leader change or a
 * revocation ends the stream only between two requests.
 *
 * <p>Confined to the call's event loop, except for {@link #endLater}.
 */
final class TransactStream extends ServerCall.Listener<TransactStreamRequest> implements OpenStreams.Stream {

    private enum State {
        /** Waits until the send buffer has room. */
        PAUSED,
        READING,
        RUNNING,
        ENDED
    }

    private final ServerCall<TransactStreamRequest, TransactStreamResponse> call;
    private final Function<TransactStreamRequest, CompletableFuture<TransactStreamResponse>> handler;
    private final Executor loop;
    private final Runnable onEnded;

    /** Only watches the credentials, and keeps the caller's quota account. Each request is authorized on its own. */
    private final Session watched;

    private State state = State.PAUSED;

    /** Closes the call after the running request. Null unless the stream is about to end. */
    private Runnable ending;

    TransactStream(
            ServerCall<TransactStreamRequest, TransactStreamResponse> call,
            Session session,
            Function<TransactStreamRequest, CompletableFuture<TransactStreamResponse>> handler,
            Executor loop,
            Runnable onEnded) {
        this.call = call;
        this.handler = handler;
        this.loop = loop;
        this.onEnded = onEnded;
        this.watched = session.longLived(this::endLater);
    }

    @Override
    public void begin() {
        call.sendHeaders(new Metadata());
        state = State.READING;
        call.request(1);
    }

    @Override
    public void onMessage(TransactStreamRequest request) {
        if (state == State.ENDED) {
            return;
        }
        state = State.RUNNING;
        try {
            var _ = handler.apply(request).whenCompleteAsync(this::respond, loop);
        } catch (RuntimeException e) {
            respond(null, e);
        }
    }

    private void respond(TransactStreamResponse response, Throwable failure) {
        if (state == State.ENDED) {
            return;
        }
        state = State.PAUSED;
        if (failure != null) {
            end(() -> StatusMapping.close(call, failure));
            return;
        }
        call.sendMessage(response);
        if (ending == null) {
            onReady();
        } else {
            end(ending);
        }
    }

    @Override
    public void onReady() {
        if (state == State.PAUSED && call.isReady()) {
            state = State.READING;
            call.request(1);
        }
    }

    @Override
    public void onHalfClose() {
        end(() -> call.close(Status.OK, new Metadata()));
    }

    @Override
    public void endLater(BrokerException reason) {
        loop.execute(() -> end(() -> StatusMapping.close(call, reason)));
    }

    private void end(Runnable close) {
        if (state == State.RUNNING) {
            ending = close;
        } else if (state != State.ENDED) {
            state = State.ENDED;
            close.run();
        }
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public void onComplete() {
        state = State.ENDED;
        watched.close();
        onEnded.run();
    }
}
