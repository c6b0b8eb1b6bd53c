package io.mq.bench.peers.mq;

import io.grpc.stub.StreamObserver;
import io.mq.bench.peers.broker.Window;

/** Frees a slot in the in-flight {@link Window} when a unary call succeeds or fails. */
public record WindowReleasingObserver<A>(Window window) implements StreamObserver<A> {

    @Override
    public void onNext(A response) {
        window.leave(null);
    }

    @Override
    public void onError(Throwable failure) {
        window.leave(failure);
    }

    @Override
    public void onCompleted() {}
}
