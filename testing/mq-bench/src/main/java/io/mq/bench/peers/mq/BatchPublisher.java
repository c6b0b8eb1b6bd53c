package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.Publisher;
import io.mq.bench.peers.broker.Window;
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
    private final boolean hasWindow;
    private final Window window;

    BatchPublisher(String topic, MqClient client, PublishMode mode, Acknowledgements acknowledgements) {
        this.client = client;
        this.producer = client.producer(ProducerConfig.builder(topic).build());
        this.hasWindow = mode.hasWindow();
        this.window = new Window(PublishMode.SINGLES_IN_FLIGHT, acknowledgements);
        this.callback = hasWindow
                ? (published, failure) -> window.leave(failure)
                : (published, failure) -> acknowledgements.completed(failure);
    }

    @Override
    public void publish(byte[] payload) throws InterruptedException {
        if (hasWindow) {
            window.enter();
        }
        producer.send(Message.of(payload), callback);
    }

    @Override
    public void close() {
        producer.close();
        client.close();
    }
}
