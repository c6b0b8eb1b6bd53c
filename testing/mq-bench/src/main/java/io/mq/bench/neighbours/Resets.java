package io.mq.bench.neighbours;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.bench.server.Endpoint;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.PublishStreamResponse;

/** Repeatedly opens a call and resets its stream. Reconnects if the server closes the connection. */
final class Resets extends PacedNeighbour {

    private static final String TOPIC = "bench-resets";
    private static final int PER_SECOND = 1000;

    private final MessageQueueServiceStub calls;

    Resets(Endpoint server) {
        super(server, TOPIC, PER_SECOND);
        calls = calls();
    }

    @Override
    void act() {
        StreamObserver<PublishStreamRequest> stream =
                calls.publishStream(new IgnoringObserver<PublishStreamResponse>());
        ((ClientCallStreamObserver<PublishStreamRequest>) stream)
                .cancel("cancelled deliberately by the benchmark", null);
    }
}
