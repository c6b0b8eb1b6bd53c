package io.mq.bench.load;

import io.mq.bench.server.Endpoint;
import io.mq.client.ConsumedBatch;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** A consumer group member on its own thread, which reads every message and commits once per second. */
final class ConsumerLoad implements Closeable {

    private static final Duration POLL = Duration.ofMillis(100);

    private final MqClient client;
    private final Consumer consumer;
    private final Meter delivered;
    private final AtomicReference<Throwable> failure;
    private final Thread thread = new Thread(this::read, "load-consumer");
    private volatile boolean isClosing;

    ConsumerLoad(Endpoint server, String topic, String group, Meter delivered, AtomicReference<Throwable> failure) {
        this.client = server.client();
        this.consumer = client.consumer(ConsumerConfig.group(group, topic).build());
        this.delivered = delivered;
        this.failure = failure;
    }

    ConsumerLoad start() {
        thread.start();
        return this;
    }

    private void read() {
        try {
            while (!isClosing) {
                for (ConsumedBatch batch : consumer.pollBatches(POLL)) {
                    long due = 0;
                    for (ConsumedMessage message : batch) {
                        long timestamp = message.payload().getLong(0);
                        // A producer without a rate limit gives many consecutive messages the same timestamp. Record
                        // the latency only for the first of them.
                        if (timestamp != due) {
                            due = timestamp;
                            delivered.recordLatency(due);
                        }
                    }
                    delivered.count(batch.count());
                }
            }
        } catch (MqException e) {
            if (!isClosing) {
                failure.compareAndSet(null, e);
            }
        }
    }

    @Override
    public void close() {
        isClosing = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        consumer.close();
        client.close();
    }
}
