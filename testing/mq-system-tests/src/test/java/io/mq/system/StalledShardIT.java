package io.mq.system;

import static io.mq.system.StallableNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.mq.batch.Partitioner;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.Published;
import io.mq.client.QueueWorker;
import io.mq.client.Scheduled;
import io.mq.client.Transaction;
import io.mq.client.WorkerConfig;
import io.mq.core.message.Due;
import io.mq.core.message.topic.DeduplicationId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that clients keep using two shards while the third cannot commit. */
class StalledShardIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Set<Integer> ALL = Set.of(0, 1, 2);

    private static StallableNode node;

    private final MqClient client = MqClient.forTarget(node.grpcAddress()).build();
    private final String topic = "t" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new StallableNode(directory);
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @AfterEach
    void resume() {
        node.resume();
        client.close();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "1, false"})
    void newPublishersAvoidTheShardUntilItRecovers(int shard, boolean refuses) {
        int stalled = node.createTopic(topic, shard);
        node.stall(shard, refuses);
        node.awaitStallNoticed();

        try (Producer producer = client.producer(topic);
                var kafka = new KafkaProducer<>(
                        Map.of("bootstrap.servers", node.kafkaAddress()),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Supplier<Set<Integer>>> publishers = List.of(
                    () -> partitionsOf(() -> producer.send(Message.of("m")).thenApply(Published::partition)),
                    () -> partitionsOf(() -> publish(OptionalInt.empty(), "")),
                    () -> partitionsOf(
                            () -> producer.schedule(Message.of("m"), SOON).thenApply(Scheduled::partition)),
                    () -> kafka.partitionsFor(topic).stream()
                            .filter(each -> each.leader() != null)
                            .map(PartitionInfo::partition)
                            .collect(Collectors.toSet()));
            for (var publisher : publishers) {
                eventually()
                        .untilAsserted(
                                () -> assertThat(publisher.get()).hasSize(2).doesNotContain(stalled));
            }
            assertThat(kafka.send(new ProducerRecord<>(topic, "m"))).succeedsWithin(SOON);
            assertThat(publish(OptionalInt.of((stalled + 1) % 3), "mq-retry:1")).succeedsWithin(SOON);
            var bound = producer.send(Message.of("m").toPartition(stalled));

            node.resume();

            assertThat(bound)
                    .succeedsWithin(SOON)
                    .returns(stalled, Published::partition)
                    .returns(0L, Published::offset);
            publishers.forEach(publisher -> eventually().until(publisher::get, ALL::equals));
        }
    }

    @Test
    void runningProducerKeepsRoomInItsBufferAndStoresEachMessageOnce() {
        node.createTopic(topic, 1);
        try (Producer producer = client.producer(ProducerConfig.builder(topic)
                .bufferBytesMax(1 << 20)
                .blockMax(SOON)
                .build())) {
            node.stall(1, false);
            var sends = Stream.generate(() -> producer.send(Message.of(new byte[20_000])))
                    .limit(300)
                    .toList();
            node.resume();

            var offsets = sends.stream()
                    .map(CompletableFuture::join)
                    .collect(
                            Collectors.groupingBy(Published::partition, Collectors.summarizingLong(Published::offset)));
            assertThat(offsets.values()).allMatch(each -> each.getMax() == each.getCount() - 1);
        }
    }

    @Test
    void topicCreationOutlastsALeaderChangeInAnotherShard() {
        node.refuseOnce(1);
        int partition = node.createTopic(topic, 1);
        assertThat(publish(OptionalInt.of(partition), "")).succeedsWithin(SOON);
    }

    @Test
    void transactionMovesToAnotherCoordinator() {
        node.createTopic(topic, 0);
        node.stall(node.broker().topics().find(topic).orElseThrow().shardOf(0), false);
        node.awaitStallNoticed();

        for (int i = 0; i < 3; i++) {
            try (Transaction transaction = client.transaction()) {
                transaction.send(topic, Message.of("m"));
                assertThatNoException().isThrownBy(transaction::commit);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workerThatWaitsForALeaseTurnsToTheOtherShards(boolean refuses) {
        int shard = (Partitioner.coordinatorShardOf(topic, 3) + 1) % 3;
        int stalled = node.createTopic(topic, shard);
        Queue<Integer> received = new ConcurrentLinkedQueue<>();
        WorkerConfig config = WorkerConfig.group(topic, topic).build();
        client.worker(config, message -> {}).close();
        eventually()
                .until(() -> node.broker().queues().dispatchers().members(topic).isEmpty());
        publish(OptionalInt.of(stalled), "").join();
        node.stall(shard, refuses);

        QueueWorker worker = client.worker(config, message -> received.add(message.partition()));
        try (worker) {
            node.awaitStallNoticed();
            partitionsOf(() -> publish(OptionalInt.empty(), ""));
            eventually().until(() -> received.size() >= 6);
            node.resume();
            eventually().until(() -> received.contains(stalled));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void consumerReadsTheOtherShards(boolean refuses, boolean restarts) {
        int shard = (Partitioner.coordinatorShardOf(topic, 3) + 1) % 3;
        int stalled = node.createTopic(topic, shard);
        ConsumerConfig config = ConsumerConfig.group(topic, topic).build();
        Consumer first = client.consumer(config);
        eventually()
                .until(() -> first.poll(Duration.ZERO).isEmpty()
                        && first.assignment().size() == 3);
        if (restarts) {
            first.close();
        }
        node.stall(shard, refuses);
        node.awaitStallNoticed();

        try (Consumer consumer = restarts ? client.consumer(config) : first) {
            partitionsOf(() -> publish(OptionalInt.empty(), ""));
            List<ConsumedMessage> received = new ArrayList<>();
            eventually().until(() -> received.addAll(consumer.poll(Duration.ZERO)) && received.size() >= 6);
            node.resume();
            publish(OptionalInt.of(stalled), "").join();
            eventually()
                    .until(() -> consumer.poll(Duration.ZERO).stream().anyMatch(each -> each.partition() == stalled));
        }
    }

    private CompletableFuture<Integer> publish(OptionalInt partition, String id) {
        Record record = new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
        return node.broker()
                .batchPublisher()
                .publish(
                        topic,
                        partition,
                        RecordBatch.of(List.of(record)),
                        Optional.empty(),
                        Due.NOW,
                        DeduplicationId.parse("id", id))
                .thenApply(published -> published.partition().partition());
    }

    /** Publishes six messages, one at a time. */
    private static Set<Integer> partitionsOf(Supplier<CompletableFuture<Integer>> publish) {
        return Stream.generate(publish)
                .limit(6)
                .map(sent -> sent.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS).join())
                .collect(Collectors.toSet());
    }
}
