package io.mq.bench.delivery;

import io.mq.client.ConsumedBatch;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.GroupSettings;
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

/**
 * A topic for measuring delivery throughput. It is filled first, and then new log groups read it from the beginning.
 */
public final class PrefilledTopic {

    public static final int PARTITIONS = 6;
    private static final Duration POLL = Duration.ofMillis(100);

    private final ProducerConfig config;
    private final IntFunction<MqClient> clients;
    private long stored;

    /**
     * The number of groups created so far. Each read uses a new group, because a new group starts at the beginning of
     * the topic.
     */
    private int groupsCreated;

    /** A filter that matches one in every {@code oneIn} messages. */
    record Selection(String filter, int oneIn) {

        static final Selection ALL = new Selection("", 1);
    }

    /** @param clients a factory that takes a client's index and creates that client */
    public PrefilledTopic(ProducerConfig config, IntFunction<MqClient> clients) {
        this.config = config;
        this.clients = clients;
    }

    /** Publishes messages of the given size and returns the throughput in messages per second. */
    public double publish(int messages, int bytes) {
        return publish(messages, number -> Message.of(new byte[bytes]));
    }

    /** @param message creates the message with the given index */
    double publish(int messages, IntFunction<Message> message) {
        stored += messages;
        try (MqClient client = clients.apply(0)) {
            client.admin().createTopic(config.topic(), PARTITIONS).join();
            try (Producer producer = client.producer(config)) {
                long start = System.nanoTime();
                for (int i = 0; i < messages; i++) {
                    var unused = producer.send(message.apply(i));
                }
                producer.flush();
                return messages / ((System.nanoTime() - start) / 1e9);
            }
        }
    }

    /** Reads the whole topic with several new groups concurrently, and returns their total messages per second. */
    public double deliver(int groups) {
        return deliver(groups, Selection.ALL);
    }

    /**
     * Reads the whole topic with new groups that use a filter. Returns the messages scanned per second, including those
     * that the filter skips.
     */
    double deliver(int groups, Selection selection) {
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        long start = System.nanoTime();
        try {
            List<CompletableFuture<Void>> reading = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                int number = groupsCreated++;
                reading.add(CompletableFuture.runAsync(() -> read(number, selection), threads));
            }
            reading.forEach(CompletableFuture::join);
        } finally {
            threads.shutdown();
        }
        return groups * stored / ((System.nanoTime() - start) / 1e9);
    }

    private void read(int number, Selection selection) {
        String group = config.topic() + "-group-" + number;
        try (MqClient client = clients.apply(number)) {
            if (!selection.equals(Selection.ALL)) {
                client.admin()
                        .alterGroup(group, GroupSettings.LOG.withFilter(selection.filter()))
                        .join();
            }
            read(client, group, stored / selection.oneIn);
        }
    }

    private void read(MqClient client, String group, long messages) {
        try (Consumer consumer =
                client.consumer(ConsumerConfig.group(group, config.topic()).build())) {
            long left = messages;
            while (left > 0) {
                for (ConsumedBatch batch : consumer.pollBatches(POLL)) {
                    left -= batch.count();
                }
            }
        }
    }
}
