package io.mq.bench.peers.mq;

import io.grpc.stub.StreamObserver;
import io.mq.bench.peers.broker.Window;

/** Leaves a window when a unary call is answered. */
public record WindowAnswer<A>(Window window) implements StreamObserver<A> {

    @Override
    public void onNext(A answer) {
        window.leave(null);
    }

    @Override
    public void onError(Throwable failure) {
        window.leave(failure);
    }

    @Override
    public void onCompleted() {}
}
