package io.mq.bench.neighbours;

import io.grpc.stub.StreamObserver;

/** A stream observer that ignores all responses and errors. */
class IgnoringObserver<T> implements StreamObserver<T> {

    @Override
    public void onNext(T response) {}

    @Override
    public void onError(Throwable end) {}

    @Override
    public void onCompleted() {}
}
