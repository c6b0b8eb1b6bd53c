package io.mq.bench.neighbours;

import io.grpc.stub.StreamObserver;
import io.mq.bench.server.Endpoint;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;

/**
 * A consumer that sends invalid commits. Each commit is for a message that the consumer never received, and names an
 * assignment generation that does not exist.
 */
final class InvalidCommits extends PacedNeighbour {

    private static final String TOPIC = "bench-false-commits";
    private static final int PER_SECOND = 1000;

    private final StreamObserver<ConsumeRequest> stream;
    private long offset;

    InvalidCommits(Endpoint server) {
        super(server, TOPIC, PER_SECOND);
        stream = calls().consume(new IgnoringObserver<ConsumeResponse>());
        stream.onNext(ConsumeRequest.newBuilder()
                .setInit(ConsumeInit.newBuilder().addTopics(TOPIC).setConsumerGroup(TOPIC))
                .build());
    }

    @Override
    void act() {
        stream.onNext(ConsumeRequest.newBuilder()
                .setCommit(ConsumeCommit.newBuilder()
                        .setTopic(TOPIC)
                        .setGeneration(Long.MAX_VALUE)
                        .setOffset(++offset))
                .build());
    }
}
