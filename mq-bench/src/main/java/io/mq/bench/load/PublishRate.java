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

    @Override
    public double perSecond() throws IOException, InterruptedException {
        String topic = "rate-" + Long.toUnsignedString(System.nanoTime(), 36);
        try (MqClient client = server.client()) {
            client.admin().createTopic(topic, shape.partitions()).join();
            double rate = measure(topic);
            client.admin().deleteTopic(topic).join();
            return rate;
        }
    }

    private double measure(String topic) throws IOException, InterruptedException {
        Meter acknowledged = new Meter();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        try (ProducerLoad producer = new ProducerLoad(server, topic, shape, 0, acknowledged, failure)) {
            producer.start();
            TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
            acknowledged.start();
            TimeUnit.NANOSECONDS.sleep(measured.toNanos());
            acknowledged.stop();
        }
        if (failure.get() != null) {
            throw new IOException("the load failed: " + failure.get(), failure.get());
        }
        return acknowledged.perSecond();
    }
}
