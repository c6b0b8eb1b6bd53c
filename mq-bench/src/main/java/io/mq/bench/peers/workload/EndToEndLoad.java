package io.mq.bench.peers.workload;

import io.mq.bench.pace.DueTime;
import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.Deliveries;
import io.mq.bench.peers.broker.PublishMode;
import io.mq.bench.peers.broker.Publisher;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Measures publish-to-delivery latency at a fixed rate. Latency is measured from the time when a message should have
 * been sent. A stall that delays sending therefore counts as latency, which avoids coordinated omission.
 */
class EndToEndLoad implements Load {

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final int rate;
    private final int bytes;

    /**
     * @param rate the publish rate in messages per second
     * @param bytes the payload size, at least 8
     */
    EndToEndLoad(int rate, int bytes) {
        this.rate = rate;
        this.bytes = bytes;
    }

    @Override
    public Measure measure() {
        return Measure.LATENCY;
    }

    @Override
    @SuppressWarnings("try") // The consumer runs in the background until it is closed.
    public List<Double> run(BrokerClient client, String topic, MeasurementBudget budget)
            throws IOException, InterruptedException {
        long warmUp = messages(budget.warmUp());
        long measured = messages(budget.measured());
        Delays delays = new Delays(probes() + warmUp, measured);
        Acknowledgements acknowledgements = new Acknowledgements();
        try (Publisher publisher = client.publisher(topic, PublishMode.PROMPT, acknowledgements);
                Closeable consumer = consume(client, topic, delays, publisher)) {
            publish(publisher, warmUp + measured, acknowledgements);
            Histogram histogram = delays.await(TIMEOUT);
            return List.of(millis(histogram, 50), millis(histogram, 99), millis(histogram, 99.9));
        }
    }

    /** Starts the consumer. Subclasses can start a queue worker instead. */
    Closeable consume(BrokerClient client, String topic, Deliveries deliveries, Publisher publisher)
            throws IOException, InterruptedException {
        return client.consume(topic, deliveries);
    }

    /**
     * Returns how many messages {@link #consume} publishes to check that the consumer is ready. These messages are not
     * measured.
     */
    int probes() {
        return 0;
    }

    private long messages(Duration duration) {
        return duration.toMillis() * rate / 1000;
    }

    private void publish(Publisher publisher, long messages, Acknowledgements acknowledgements)
            throws IOException, InterruptedException {
        byte[] payload = Payloads.random(bytes);
        long start = System.nanoTime();
        for (long i = 0; i < messages; i++) {
            long due = start + i * NANOS_PER_SECOND / rate;
            DueTime.await(due);
            acknowledgements.check();
            publisher.publish(Payloads.withHead(payload, due));
        }
    }

    private static double millis(Histogram histogram, double percentile) {
        return histogram.getValueAtPercentile(percentile) / 1e6;
    }
}
