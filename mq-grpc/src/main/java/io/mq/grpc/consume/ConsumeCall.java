package io.mq.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.grpc.wire.RawResponse;
import io.mq.proto.AckMode;
import io.mq.proto.ConsumeRequest;
import java.util.function.Supplier;

/**
 * Dispatches a Consume call to the handler for its ack mode. The call starts in log mode, and switches to queue mode if
 * its first request asks for that.
 *
 * <p>Confined to the call's event loop.
 */
public final class ConsumeCall implements StreamObserver<ConsumeRequest> {
    /**
     * Handles the call in one ack mode. Automatic inbound flow control is disabled, so the handler must call
     * {@code request(1)} for each message that it wants to read.
     */
    interface Mode extends StreamObserver<ConsumeRequest> {
        /** Called when the buffered responses have been written to the socket. */
        void drained();

        void cancelled();
    }

    private final ConsumeStream log;
    private final Supplier<QueueStream> queue;
    private Mode mode;

    public ConsumeCall(ServerCallStreamObserver<RawResponse> call, ConsumeStream log, Supplier<QueueStream> queue) {
        this.log = log;
        this.queue = queue;
        this.mode = log;
        call.setOnReadyHandler(() -> mode.drained());
        call.setOnCancelHandler(() -> mode.cancelled());
        log.begin();
    }

    @Override
    public void onNext(ConsumeRequest request) {
        if (request.getInit().getAckMode() == AckMode.QUEUE && log.tryHandOver()) {
            mode = queue.get();
        }
        mode.onNext(request);
    }

    @Override
    public void onError(Throwable failure) {
        mode.onError(failure);
    }

    @Override
    public void onCompleted() {
        mode.onCompleted();
    }
}
