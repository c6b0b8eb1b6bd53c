package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.Deliveries;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.Publisher;
import io.mq.bench.peers.broker.QueueClient;
import io.mq.bench.server.BatchReader;
import io.mq.bench.server.Endpoint;
import io.mq.client.ConsumedBatch;
import io.mq.client.ConsumedMessage;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqClient;
import java.io.Closeable;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Implements the benchmark's client interface for mq. */
record MqBrokerClient(List<String> addresses) implements QueueClient {

    private static final int PARTITIONS = 1;

    @Override
    public void createTopic(String topic) {
        try (MqClient client = client()) {
            var _ = client.admin().createTopic(topic, PARTITIONS).join();
        }
    }

    @Override
    public void deleteTopic(String topic) {
        try (MqClient client = client()) {
            client.admin().deleteTopic(topic).join();
        }
    }

    @Override
    public Publisher publisher(String topic, PublishMode mode, Acknowledgements acknowledgements) {
        return mode == PublishMode.SINGLE
                ? new UnaryPublisher(topic, Endpoint.open(addresses.get(0)).connect(), acknowledgements)
                : new BatchPublisher(topic, client(), mode, acknowledgements);
    }

    @Override
    public Closeable consume(String topic, Deliveries deliveries) {
        Consumer<ConsumedBatch> onBatch = batch -> {
            for (ConsumedMessage message : batch) {
                deliveries.delivered(message.payload().getLong(0));
            }
        };
        return new BatchReader(client(), ConsumerConfig.alone(topic).build(), onBatch, deliveries::failed).start();
    }

    @Override
    public Closeable work(
            String topic, String group, int workers, Order order, Deliveries deliveries, Acknowledgements confirmed) {
        QueueWorkers started =
                new QueueWorkers(Stream.generate(this::client).limit(workers).toList());
        started.start(topic, group, order, deliveries, confirmed);
        return started;
    }

    private MqClient client() {
        return MqClient.forAddresses(addresses).build();
    }

    @Override
    public void close() {}
}
