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
 * A load generator that sends all requests on one bidirectional stream. The first request only initializes the stream.
 * Its response starts the load and is not counted.
 *
 * <p>After the first request, all code runs on the Netty event loop thread. Sending is throttled only by the limit on
 * requests in flight; this class does not check whether gRPC is ready for more.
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

    /**
     * @param outcomes extracts the results from a response. One response may answer several requests, so the list has
     *     an element for each of them, which is true for success.
     */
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
    public void onNext(A response) {
        if (isOpen) {
            take(response);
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

    private void take(A response) {
        for (boolean hasSucceeded : outcomes.apply(response)) {
            unanswered--;
            if (hasSucceeded) {
                countResponse();
            } else {
                failed(new IOException("refused: " + response));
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
