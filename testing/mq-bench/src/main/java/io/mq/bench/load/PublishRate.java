package io.mq.bench.load;

import io.mq.bench.compare.Comparison.Rate;
import io.mq.bench.server.Endpoint;
import io.mq.client.MqClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Measures the acknowledged messages per second of one producer. Each measurement creates a topic and deletes it
 * afterwards, because the data of many measurements would fill the disk.
 */
public final class PublishRate implements Rate {

    private final Endpoint server;
    private final LoadShape shape;
    private final Duration warmUp;
    private final Duration measured;

    public PublishRate(Endpoint server, LoadShape shape, Duration warmUp, Duration measured) {
        this.server = server;
        this.shape = shape;
        this.warmUp = warmUp;
        this.measured = measured;
    }

    /** Blocks for as long as a measurement should last. */
    public interface Window {
        void await() throws IOException, InterruptedException;
    }

    /** The rate of acknowledgements, and the 99th percentile of their latency. */
    public record Result(double perSecond, double p99Millis) {}

    @Override
    public double perSecond() throws IOException, InterruptedException {
        return measure(0, () -> TimeUnit.NANOSECONDS.sleep(measured.toNanos())).perSecond();
    }

    /** Measures during the given window, while sending {@code perSecond} messages, or at full speed for 0. */
    public Result measure(int perSecond, Window window) throws IOException, InterruptedException {
        String topic = "rate-" + Long.toUnsignedString(System.nanoTime(), 36);
        try (MqClient client = server.client()) {
            client.admin().createTopic(topic, shape.partitions()).join();
            Result result = measure(topic, perSecond, window);
            client.admin().deleteTopic(topic).join();
            return result;
        }
    }

    private Result measure(String topic, int perSecond, Window window) throws IOException, InterruptedException {
        Meter acknowledged = new Meter();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        try (ProducerLoad producer = new ProducerLoad(server, topic, shape, perSecond, acknowledged, failure)) {
            producer.start();
            TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
            acknowledged.start();
            window.await();
            acknowledged.stop();
        }
        if (failure.get() != null) {
            throw new IOException("the load failed: " + failure.get(), failure.get());
        }
        return new Result(acknowledged.perSecond(), acknowledged.percentileMillis(99));
    }
}
