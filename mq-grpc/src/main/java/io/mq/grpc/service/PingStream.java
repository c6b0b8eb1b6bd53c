package io.mq.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.proto.PingRequest;
import io.mq.proto.PingResponse;
import java.util.function.Function;

/**
 * Handles a PingStream call. Stops reading requests while the client is not reading responses, so that the backlog
 * builds up in the client and not in the server.
 *
 * <p>Confined to the call's event loop.
 */
final class PingStream implements StreamObserver<PingRequest> {

    private final Function<PingRequest, PingResponse> echo;
    private final ServerCallStreamObserver<PingResponse> call;

    /** Whether the next request has been asked for but has not arrived yet. */
    private boolean isReading;

    private boolean hasEnded;

    PingStream(Function<PingRequest, PingResponse> echo, ServerCallStreamObserver<PingResponse> call) {
        this.echo = echo;
        this.call = call;
    }

    /** Starts reading requests. Must be called once, before the call's first message. */
    void begin() {
        call.disableAutoRequest();
        call.setOnReadyHandler(this::requestNext);
        isReading = true;
        call.request(1);
    }

    @Override
    public void onNext(PingRequest request) {
        isReading = false;
        if (!hasEnded) {
            call.onNext(echo.apply(request));
            requestNext();
        }
    }

    /** Requests the next ping, unless one is already requested or the send buffer is full. */
    private void requestNext() {
        if (!isReading && !hasEnded && call.isReady()) {
            isReading = true;
            call.request(1);
        }
    }

    @Override
    public void onError(Throwable failure) {
        hasEnded = true;
    }

    @Override
    public void onCompleted() {
        if (!hasEnded) {
            hasEnded = true;
            call.onCompleted();
        }
    }
}
