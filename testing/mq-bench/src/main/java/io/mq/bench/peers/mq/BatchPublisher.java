package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.Publisher;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.SendCallback;

/** Publishes with mq's producer and its default settings. The producer's buffer limits the unacknowledged data. */
final class BatchPublisher implements Publisher {

    private final MqClient client;
    private final Producer producer;
    private final SendCallback callback;

    BatchPublisher(String topic, MqClient client, Acknowledgements acknowledgements) {
        this.client = client;
        this.producer = client.producer(ProducerConfig.builder(topic).build());
        this.callback = (published, failure) -> acknowledgements.completed(failure);
    }

    @Override
    public void publish(byte[] payload) {
        producer.send(Message.of(payload), callback);
    }

    @Override
    public void close() {
        producer.close();
        client.close();
    }
}
