package io.mq.bench.neighbours;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.mq.bench.server.Endpoint;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.Credit;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PublishBatchRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Consumers that grant credit for a backlog, but never read the messages. The backlog is larger than their socket
 * buffers.
 */
final class NonReadingConsumers implements BadNeighbour {

    private static final String TOPIC = "bench-deaf-consumers";
    private static final int CONNECTIONS = 10;
    private static final int CONSUMERS_EACH = 10;
    private static final int STORED_BATCHES = 64;
    private static final int BATCH_BYTES = 500_000;

    private static final ConsumeRequest INIT = ConsumeRequest.newBuilder()
            .setInit(ConsumeInit.newBuilder().addTopics(TOPIC))
            .build();

    private static final ConsumeRequest CREDIT = ConsumeRequest.newBuilder()
            .setCredit(Credit.newBuilder().setMessages(1L << 40).setBytes(1L << 50))
            .build();

    private final List<ManagedChannel> channels = new ArrayList<>();
    private long consumers;

    NonReadingConsumers(Endpoint server) {
        for (int i = 0; i < CONNECTIONS; i++) {
            ManagedChannel channel = server.connect();
            channels.add(channel);
            connect(MessageQueueServiceGrpc.newBlockingStub(channel));
        }
        store(MessageQueueServiceGrpc.newBlockingStub(channels.get(0)));
    }

    @Override
    public void begin() {
        channels.forEach(this::consume);
    }

    private static void connect(MessageQueueServiceBlockingStub calls) {
        var unused =
                calls.createTopic(CreateTopicRequest.newBuilder().setName(TOPIC).build());
    }

    private static void store(MessageQueueServiceBlockingStub calls) {
        PublishBatchRequest request = PublishBatchRequest.newBuilder()
                .setTopic(TOPIC)
                .setBatch(Batches.valid(BATCH_BYTES))
                .build();
        for (int i = 0; i < STORED_BATCHES; i++) {
            calls.publishBatch(request);
        }
    }

    private void consume(ManagedChannel channel) {
        MessageQueueServiceStub calls = MessageQueueServiceGrpc.newStub(channel);
        for (int i = 0; i < CONSUMERS_EACH; i++) {
            StreamObserver<ConsumeRequest> stream = calls.consume(new NonReadingConsumer());
            stream.onNext(INIT);
            stream.onNext(CREDIT);
            consumers++;
        }
    }

    /** Returns the number of consumers opened. */
    @Override
    public long acts() {
        return consumers;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** Reads only the first response, which confirms that the stream is ready. */
    private static final class NonReadingConsumer extends IgnoringObserver<ConsumeResponse>
            implements ClientResponseObserver<ConsumeRequest, ConsumeResponse> {

        @Override
        public void beforeStart(ClientCallStreamObserver<ConsumeRequest> stream) {
            stream.disableAutoRequestWithInitial(1);
        }
    }
}
