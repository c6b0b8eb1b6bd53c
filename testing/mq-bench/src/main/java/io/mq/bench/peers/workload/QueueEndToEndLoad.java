package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.Deliveries;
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

    @Override
    Closeable consume(BrokerClient client, String topic, Deliveries deliveries) throws IOException {
        Acknowledgements confirmed = new Acknowledgements();
        Closeable worker =
                ((QueueClient) client).work(topic, topic, 1, QueueClient.Order.OLDEST_FIRST, deliveries, confirmed);
        return () -> {
            try (worker) {
                confirmed.check();
            }
        };
    }
}
