package io.mq.grpc.warmup;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.mq.batch.Record;
import io.mq.proto.Batches;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.Credit;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishFrame;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.RecordBatch;
import io.mq.proto.SubscribeRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionPublish;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The calls of the warm-up. Most are unary publishes, because all calls share their code in gRPC and Netty. The others
 * load their own classes, and keep the JIT compiler from assuming that their branches are never taken.
 */
final class WarmUpTraffic {

    /** The topic of the bursts, which nobody reads. */
    static final String BURSTS = "bursts";

    /** The topic of the single messages, which has a consumer of each kind. */
    static final String SINGLES = "singles";

    static final int BURST_CALLS = 256;

    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[100]);

    private final FrameClient client;
    private final RecordBatch batch;
    private final int producer;
    private final int consumer;
    private long transactions;

    /** Creates the topics, and opens the streams. */
    WarmUpTraffic(FrameClient client) throws IOException {
        this.client = client;
        Record record = new Record(Optional.empty(), PAYLOAD.asReadOnlyByteBuffer(), List.of());
        batch = Batches.parseFrom(io.mq.batch.RecordBatch.of(List.of(record)).bytes())
                .getBatches(0);
        for (String topic : List.of(BURSTS, SINGLES)) {
            call(
                    MessageQueueServiceGrpc.getCreateTopicMethod(),
                    CreateTopicRequest.newBuilder()
                            .setName(topic)
                            .setPartitions(1)
                            .build());
        }
        client.send(
                client.open(MessageQueueServiceGrpc.getSubscribeMethod()),
                SubscribeRequest.newBuilder()
                        .setTopic(SINGLES)
                        .setConsumerGroup("subscribers")
                        .build(),
                true);
        consumer = client.open(MessageQueueServiceGrpc.getConsumeMethod());
        client.send(
                consumer,
                ConsumeRequest.newBuilder()
                        .setInit(ConsumeInit.newBuilder().addTopics(SINGLES).setConsumerGroup("consumers"))
                        .build(),
                false);
        producer = client.open(MessageQueueServiceGrpc.getPublishStreamMethod());
        client.send(
                producer,
                PublishStreamRequest.newBuilder()
                        .setInit(PublishStreamInit.newBuilder().setTopic(SINGLES))
                        .build(),
                false);
    }

    /** Publishes a burst, and one single message in each of three ways. */
    void runRound() throws IOException {
        PublishRequest.Builder publish = PublishRequest.newBuilder().setPayload(PAYLOAD);
        client.call(
                MessageQueueServiceGrpc.getPublishMethod(),
                publish.setTopic(BURSTS).build(),
                BURST_CALLS);
        client.await();

        client.send(
                consumer,
                ConsumeRequest.newBuilder()
                        .setCredit(Credit.newBuilder().setMessages(3).setBytes(1000))
                        .build(),
                false);
        client.send(
                producer,
                PublishStreamRequest.newBuilder()
                        .setFrame(PublishFrame.newBuilder().setBatch(batch))
                        .build(),
                false);
        call(
                MessageQueueServiceGrpc.getPublishMethod(),
                publish.setTopic(SINGLES)
                        .setKey(PAYLOAD)
                        .putHeaders("name", "value")
                        .build());
        call(
                MessageQueueServiceGrpc.getTransactMethod(),
                TransactRequest.newBuilder()
                        .setId(TransactionId.newBuilder().setTransactorId(1).setSequence(++transactions))
                        .addPublishes(TransactionPublish.newBuilder()
                                .setTopic(SINGLES)
                                .setBatch(batch))
                        .build());
        call(
                MessageQueueServiceGrpc.getReceiveMethod(),
                ReceiveRequest.newBuilder()
                        .setTopic(SINGLES)
                        .setConsumerGroup("workers")
                        .setMessagesMax(3)
                        .build());
    }

    private <Q extends MessageLite> void call(MethodDescriptor<Q, ?> method, Q request) throws IOException {
        client.call(method, request, 1);
        client.await();
    }
}
