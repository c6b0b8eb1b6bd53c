package com.example.plain;

import io.mq.batch.Compression;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.Published;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Publishes three orders, and reads them in a consumer group. */
public final class Shop {
    static final String TOPIC = "java-orders";
    private static final int ORDERS = 3;

    private Shop() {}

    public static void main(String[] arguments) {
        String broker = System.getenv().getOrDefault("SHOP_BROKER", "localhost:50051");
        try (MqClient client = MqClient.forAddresses(List.of(broker.split(","))).build()) {
            run(client);
        }
    }

    /** Returns the orders that were received. */
    static List<String> run(MqClient client) {
        client.admin().createTopic(TOPIC, 4).join();
        publish(client);
        return consume(client);
    }

    private static void publish(MqClient client) {
        ProducerConfig config =
                ProducerConfig.builder(TOPIC).compression(Compression.ZSTD).build();
        try (Producer producer = client.producer(config)) {
            for (int number = 1; number <= ORDERS; number++) {
                // Messages with the same key stay in order.
                Message order = Message.of("order " + number).withKey("customer-7");
                Published published = producer.send(order).join();
                System.out.println("published at offset " + published.offset());
            }
        }
    }

    private static List<String> consume(MqClient client) {
        ConsumerConfig config =
                ConsumerConfig.group("java-billing", TOPIC).manualCommit().build();
        try (Consumer consumer = client.consumer(config)) {
            List<String> received = new ArrayList<>();
            while (received.size() < ORDERS) {
                for (ConsumedMessage message : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println("received " + message.payloadText());
                    received.add(message.payloadText());
                }
                // Commit after processing, so that a crash repeats messages instead of losing them.
                consumer.commitSync();
            }
            return received;
        }
    }
}
