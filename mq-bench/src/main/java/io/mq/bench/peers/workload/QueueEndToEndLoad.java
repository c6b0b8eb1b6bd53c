package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.Deliveries;
import io.mq.bench.peers.broker.Publisher;
import io.mq.bench.peers.broker.QueueClient;
import java.io.Closeable;
import java.io.IOException;

/** Measures the latency from publishing to a single queue worker, which acknowledges each message. */
final class QueueEndToEndLoad extends EndToEndLoad {

    QueueEndToEndLoad(int rate, int bytes) {
        super(rate, bytes);
    }

    @Override
    public boolean needsQueueClient() {
        return true;
    }

    /**
     * Starts the worker, publishes a probe message, and waits until the worker has acknowledged it. Without this wait,
     * the worker might still be joining its group when the warm-up ends.
     */
    @Override
    Closeable consume(BrokerClient client, String topic, Deliveries deliveries, Publisher publisher)
            throws IOException, InterruptedException {
        Acknowledgements confirmed = new Acknowledgements();
        Closeable worker = ((QueueClient) client).work(topic, topic, 1, deliveries, confirmed);
        publisher.publish(new byte[Long.BYTES]);
        confirmed.await(1, TIMEOUT);
        return () -> {
            try (worker) {
                confirmed.check();
            }
        };
    }

    @Override
    int probes() {
        return 1;
    }
}
