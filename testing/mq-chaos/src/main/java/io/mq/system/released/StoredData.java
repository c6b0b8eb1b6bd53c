package io.mq.system.released;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.mq.batch.Compression;
import io.mq.client.Admin;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.StartFrom;
import io.mq.client.TopicInfo;
import io.mq.client.TopicPartition;
import io.mq.client.TopicSettings;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PublishRequest;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Stores every kind of data on a server, through the client APIs. */
final class StoredData implements Closeable {

    /** The topic and id of an idempotent producer. */
    record RecordedProducer(String topic, long id) {}

    private static final String ORDERS = "orders";

    /**
     * A topic with a small retention size, so that the recorded data includes a log whose oldest segments were deleted.
     */
    private static final String TRIMMED = "trimmed";

    /**
     * The idempotent producers. The first publishes both before and after the server's restart, and the second only
     * after it.
     */
    static final List<RecordedProducer> PRODUCERS =
            List.of(new RecordedProducer(ORDERS, 1001), new RecordedProducer(ORDERS, 1002));

    private static final int PARTITIONS = 3;
    private static final int MESSAGES = 20;

    /** A batch of this size is written directly to a segment, and the journal stores only a reference. */
    private static final int LARGE_BYTES = 600 << 10;

    private static final int TRIMMED_BYTES = 10 << 10;

    private static final TopicSettings ALL_SET = new TopicSettings(
            Optional.of(Duration.ofDays(36_500)),
            OptionalLong.of(1L << 30),
            OptionalInt.of(1 << 20),
            Optional.of(true));

    private static final TopicSettings SMALL_RETENTION = new TopicSettings(
            Optional.empty(), OptionalLong.of(5L * TRIMMED_BYTES), OptionalInt.empty(), Optional.empty());

    private final ManagedChannel channel;
    private final MessageQueueServiceBlockingStub calls;
    private final MqClient client;
    private final Admin admin;

    /** Connects to a server, which must have small segments and frequent retention. */
    StoredData(String grpcAddress) {
        this.channel = NettyChannelBuilder.forTarget(grpcAddress).usePlaintext().build();
        this.calls = MessageQueueServiceGrpc.newBlockingStub(channel);
        this.client = MqClient.forTarget(grpcAddress).build();
        this.admin = client.admin();
    }

    /** Stores one set of data. {@code runNumber} is 0 before the server's restart and 1 after it. */
    void write(int runNumber) throws InterruptedException {
        admin.createTopic(ORDERS, PARTITIONS, ALL_SET).join();
        for (RecordedProducer producer : PRODUCERS.subList(0, runNumber + 1)) {
            publishIdempotently(producer, runNumber);
        }
        for (Compression compression : Compression.values()) {
            publishCompressed(compression, runNumber);
        }
        publishSingly(runNumber);
        useGroups(runNumber);
        deleteTopic("deleted-" + runNumber);
        alterTopic("altered-" + runNumber);
        trim();
    }

    private void publishIdempotently(RecordedProducer idempotent, int runNumber) {
        try (Producer producer = client.producer(ProducerConfig.builder(idempotent.topic())
                .producerId(idempotent.id())
                .build())) {
            for (int i = 0; i < MESSAGES; i++) {
                var _ = producer.send(Message.of("numbered %d of life %d".formatted(i, runNumber))
                        .withKey("customer " + i % 7)
                        .withHeader("producer", Long.toString(idempotent.id())));
            }
            // End each partition with a batch of one message, as ProducerStream.repeatLast requires.
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.flush();
                var _ = producer.send(Message.of("last of life " + runNumber).toPartition(partition));
            }
        }
    }

    private void publishCompressed(Compression compression, int runNumber) {
        try (Producer producer = client.producer(
                ProducerConfig.builder(ORDERS).compression(compression).build())) {
            for (int i = 0; i < MESSAGES; i++) {
                var _ = producer.send(Message.of("%s message %d of life %d, "
                                .formatted(compression, i, runNumber)
                                .repeat(5))
                        .withHeader("größe", "ü")
                        .toPartition(i % PARTITIONS));
            }
            producer.flush();
            var _ = producer.send(Message.of(text(LARGE_BYTES)).toPartition(runNumber));
        }
    }

    private void publishSingly(int runNumber) {
        PublishRequest.Builder request =
                PublishRequest.newBuilder().setTopic(ORDERS).setPayload(ByteString.copyFromUtf8("single " + runNumber));
        calls.publish(request.build());
        calls.publish(request.setKey(ByteString.EMPTY).clearPayload().build());
        calls.publish(request.setDlq(true).putHeaders("reason", "tried").build());
    }

    private void useGroups(int runNumber) {
        commit("billing", 0, 5 + runNumber);
        commit("billing", 1, 3 + runNumber);
        commit("audit-" + runNumber, 2, 1);
        commit("forgotten-" + runNumber, 0, 1);
        admin.deleteGroup("forgotten-" + runNumber).join();
        commit("replayed-" + runNumber, 1, 4);
        admin.seek(ORDERS, "replayed-" + runNumber, OptionalInt.of(1), StartFrom.offset(2), false)
                .join();
    }

    private void commit(String group, int partition, long offset) {
        calls.commitOffset(CommitOffsetRequest.newBuilder()
                .setTopic(ORDERS)
                .setConsumerGroup(group)
                .setPartition(partition)
                .setOffset(offset)
                .setMetadata("noted at " + offset)
                .build());
    }

    private void deleteTopic(String name) {
        admin.createTopic(name, 2).join();
        calls.publish(PublishRequest.newBuilder().setTopic(name).build());
        admin.commit(new TopicPartition(name, 0), "billing", 0).join();
        admin.deleteTopic(name).join();
    }

    private void alterTopic(String name) {
        admin.createTopic(name, 1).join();
        admin.alterTopic(name, OptionalInt.of(4), ALL_SET).join();
        calls.publish(PublishRequest.newBuilder().setTopic(name).setPartition(3).build());
    }

    /** Publishes more than the retention size, and waits until the start offset has advanced and is stable. */
    private void trim() throws InterruptedException {
        long before = admin.createTopic(TRIMMED, 1, SMALL_RETENTION)
                .join()
                .partitions()
                .get(0)
                .startOffset();
        try (Producer producer = client.producer(TRIMMED)) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(Message.of(text(TRIMMED_BYTES))).join();
            }
        }
        long start = before;
        long now = before;
        while (now == before || now != start) {
            start = now;
            TimeUnit.SECONDS.sleep(1);
            TopicInfo topic = admin.describeTopic(TRIMMED).join();
            now = topic.partitions().get(0).startOffset();
        }
    }

    /** Returns text that compresses well, to keep the archive small. */
    private static String text(int bytes) {
        return "0123456789".repeat(bytes / 10);
    }

    @Override
    public void close() {
        client.close();
        channel.shutdownNow();
    }
}
