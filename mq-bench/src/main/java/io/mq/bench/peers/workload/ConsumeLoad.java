package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.Publisher;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Measures the throughput of one consumer that repeatedly reads a pre-filled topic. Each pass is timed from its first
 * message to its last, which excludes connection setup.
 */
final class ConsumeLoad implements Load {

    private final int bytes;

    ConsumeLoad(int bytes) {
        this.bytes = bytes;
    }

    @Override
    public Measure measure() {
        return Measure.THROUGHPUT;
    }

    @Override
    public List<Double> run(BrokerClient client, String topic, MeasurementBudget budget)
            throws IOException, InterruptedException {
        long messages = budget.storedMessages(bytes);
        store(client, topic, PublishMode.BATCHED, messages, bytes);
        passes(client, topic, messages, budget.warmUp().toNanos());
        return List.of(passes(client, topic, messages, budget.measured().toNanos()));
    }

    static void store(BrokerClient client, String topic, PublishMode mode, long messages, int bytes)
            throws IOException, InterruptedException {
        Acknowledgements acknowledgements = new Acknowledgements();
        byte[] payload = Payloads.random(bytes);
        try (Publisher publisher = client.publisher(topic, mode, acknowledgements)) {
            for (long i = 0; i < messages; i++) {
                publisher.publish(payload);
            }
            acknowledgements.await(messages, TIMEOUT);
        }
    }

    /** Reads the whole topic repeatedly for at least {@code nanosMin}, and returns the messages per second. */
    @SuppressWarnings("try") // The consumer runs in the background until it is closed.
    private static double passes(BrokerClient client, String topic, long messages, long nanosMin)
            throws IOException, InterruptedException {
        long nanos = 0;
        long received = 0;
        while (nanos < nanosMin) {
            Arrivals arrivals = new Arrivals(messages);
            try (Closeable consumer = client.consume(topic, arrivals)) {
                nanos += arrivals.await(TIMEOUT);
            }
            received += messages - 1;
        }
        return received / (nanos / 1e9);
    }
}
