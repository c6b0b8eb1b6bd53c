package io.mq.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.proto.AckMode;
import io.mq.proto.ConsumeRequest;
import java.util.function.Supplier;

/**
 * A Consume call, which is a log's unless its first request says that it is a queue's.
 *
 * <p>Confined to the thread that serves the call.
 */
final class ConsumeCall implements StreamObserver<ConsumeRequest> {
    /** Serves the call, and asks for each further request itself. */
    interface Mode extends StreamObserver<ConsumeRequest> {
        /** The socket has taken what was sent. */
        void drained();

        void cancelled();
    }

    private final ConsumeStream log;
    private final Supplier<QueueStream> queue;
    private Mode mode;

    ConsumeCall(ServerCallStreamObserver<RawAnswer> call, ConsumeStream log, Supplier<QueueStream> queue) {
        this.log = log;
        this.queue = queue;
        this.mode = log;
        call.setOnReadyHandler(() -> mode.drained());
        call.setOnCancelHandler(() -> mode.cancelled());
        log.begin();
    }

    @Override
    public void onNext(ConsumeRequest request) {
        if (request.getInit().getAckMode() == AckMode.QUEUE && log.tryStandDown()) {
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
