package io.mq.bench.peers.kafka;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.Deliveries;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Members of a Kafka share group, each on its own thread. Acks are sent with the next poll request. */
final class ShareWorkers implements Closeable {

    private static final Duration POLL = Duration.ofSeconds(1);

    private final Deliveries deliveries;
    private final Acknowledgements confirmed;
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private volatile boolean isClosing;

    ShareWorkers(Deliveries deliveries, Acknowledgements confirmed) {
        this.deliveries = deliveries;
        this.confirmed = confirmed;
    }

    void start(String topic, Map<String, Object> properties, int workers) {
        // Create all consumers before any of them polls, so that they join the group at the same time.
        var consumers = Stream.generate(() ->
                        new KafkaShareConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer()))
                .limit(workers)
                .toList();
        consumers.forEach(consumer -> running.add(CompletableFuture.runAsync(
                () -> work(consumer, topic), task -> new Thread(task, "kafka-worker").start())));
    }

    private void work(KafkaShareConsumer<byte[], byte[]> consumer, String topic) {
        try (consumer) {
            consumer.setAcknowledgementCommitCallback((offsets, failure) -> {
                if (failure == null) {
                    offsets.values().forEach(ofPartition -> confirmed.acknowledged(ofPartition.size()));
                } else {
                    confirmed.failed(failure);
                }
            });
            consumer.subscribe(List.of(topic));
            while (!isClosing) {
                for (ConsumerRecord<byte[], byte[]> message : consumer.poll(POLL)) {
                    deliveries.delivered(message.value());
                    consumer.acknowledge(message, AcknowledgeType.ACCEPT);
                }
            }
        } catch (KafkaException e) {
            confirmed.failed(e);
        }
    }

    @Override
    public void close() {
        isClosing = true;
        running.forEach(CompletableFuture::join);
    }
}
