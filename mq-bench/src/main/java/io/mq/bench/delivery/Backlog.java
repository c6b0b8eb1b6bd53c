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

/** A topic whose messages new log groups read again and again. */
public final class Backlog {

    public static final int PARTITIONS = 6;
    private static final Duration POLL = Duration.ofMillis(100);

    private final ProducerConfig config;
    private final IntFunction<MqClient> clients;
    private long stored;

    /** How many groups there have been: each begins anew. */
    private int groupsMade;

    /** A filter that is true of one message in so many. */
    record Selection(String filter, int oneIn) {

        static final Selection ALL = new Selection("", 1);
    }

    /** @param clients makes a new client for each number */
    public Backlog(ProducerConfig config, IntFunction<MqClient> clients) {
        this.config = config;
        this.clients = clients;
    }

    /** Answers how many messages were stored a second. */
    public double publish(int messages, int bytes) {
        return publish(messages, number -> Message.of(new byte[bytes]));
    }

    /** @param message makes the message of each number */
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

    /** Has new groups read everything at the same time; answers how many messages they got a second. */
    public double deliver(int groups) {
        return deliver(groups, Selection.ALL);
    }

    /** The same for groups with a filter; answers how many messages they got past a second. */
    double deliver(int groups, Selection selection) {
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        long start = System.nanoTime();
        try {
            List<CompletableFuture<Void>> reading = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                int number = groupsMade++;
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
                        .alterGroup(group, GroupSettings.NONE.withFilter(selection.filter()))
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
