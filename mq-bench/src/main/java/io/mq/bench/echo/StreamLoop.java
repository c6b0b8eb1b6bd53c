package io.mq.bench.echo;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/**
 * A closed loop that sends all requests on one bidirectional stream. The first request only initializes the stream. The
 * load starts when the first response arrives, and that response is not counted.
 *
 * <p>After the first request, all code runs on the Netty event loop thread. Only the in-flight limit throttles sending,
 * so gRPC's ready state is not checked.
 */
final class StreamLoop<Q, A> extends ClosedLoop implements StreamObserver<A> {

    private final Channel channel;
    private final MethodDescriptor<Q, A> method;
    private final Q first;
    private final Q request;
    private final Function<A, List<Boolean>> outcomes;
    private final int inFlight;

    private StreamObserver<Q> requests;
    private boolean isOpen;
    private int unanswered;

    /** @param outcomes maps a response to one success flag for each request that it covers */
    StreamLoop(
            Channel channel,
            MethodDescriptor<Q, A> method,
            Q first,
            Q request,
            Function<A, List<Boolean>> outcomes,
            int inFlight) {
        this.channel = channel;
        this.method = method;
        this.first = first;
        this.request = request;
        this.outcomes = outcomes;
        this.inFlight = inFlight;
    }

    @Override
    int start() {
        requests = ClientCalls.asyncBidiStreamingCall(channel.newCall(method, CallOptions.DEFAULT), this);
        requests.onNext(first);
        return 1;
    }

    @Override
    public void onNext(A answer) {
        if (isOpen) {
            take(answer);
        }
        isOpen = true;
        while (unanswered < inFlight && !isOver()) {
            unanswered++;
            requests.onNext(request);
        }
        if (unanswered == 0) {
            requests.onCompleted();
        }
    }

    private void take(A answer) {
        for (boolean hasSucceeded : outcomes.apply(answer)) {
            unanswered--;
            if (hasSucceeded) {
                answered();
            } else {
                failed(new IOException("refused: " + answer));
            }
        }
    }

    @Override
    public void onError(Throwable t) {
        failed(t);
        ended();
    }

    @Override
    public void onCompleted() {
        ended();
    }
}
