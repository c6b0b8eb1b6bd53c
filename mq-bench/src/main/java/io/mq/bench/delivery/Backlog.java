package io.mq.bench.delivery;

import io.mq.client.ConsumedBatch;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;

/** A topic whose messages new log groups read again and again. */
public final class Backlog {

    public static final int PARTITIONS = 6;
    private static final Duration POLL = Duration.ofMillis(100);

    private final ProducerConfig config;
    private final IntFunction<MqClient> clients;
    private long stored;

    /** How many groups there have been: each begins anew. */
    private int groupsMade;

    /** @param clients makes a new client for each number */
    public Backlog(ProducerConfig config, IntFunction<MqClient> clients) {
        this.config = config;
        this.clients = clients;
    }

    /** Answers how many messages were stored a second. */
    public double publish(int messages, int bytes) {
        stored += messages;
        try (MqClient client = clients.apply(0)) {
            client.admin().createTopic(config.topic(), PARTITIONS).join();
            try (Producer producer = client.producer(config)) {
                long start = System.nanoTime();
                for (int i = 0; i < messages; i++) {
                    var unused = producer.send(Message.of(new byte[bytes]));
                }
                producer.flush();
                return messages / ((System.nanoTime() - start) / 1e9);
            }
        }
    }

    /** Has new groups read everything at the same time; answers how many messages they got a second. */
    public double deliver(int groups) {
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        long start = System.nanoTime();
        try {
            List<CompletableFuture<Void>> reading = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                int number = groupsMade++;
                reading.add(CompletableFuture.runAsync(() -> read(number), threads));
            }
            reading.forEach(CompletableFuture::join);
        } finally {
            threads.shutdown();
        }
        return groups * stored / ((System.nanoTime() - start) / 1e9);
    }

    private void read(int number) {
        try (MqClient client = clients.apply(number);
                Consumer consumer = client.consumer(
                        ConsumerConfig.group("group-" + number, config.topic()).build())) {
            long left = stored;
            while (left > 0) {
                for (ConsumedBatch batch : consumer.pollBatches(POLL)) {
                    left -= batch.count();
                }
            }
        }
    }
}
