package com.example.debezium;

import io.mq.client.LeasedMessage;
import io.mq.client.MqClient;
import io.mq.client.QueueWorker;
import io.mq.client.SettleException;
import io.mq.client.WorkerConfig;
import java.util.List;

/** Works through the rows that Debezium captures from the table {@code orders}. */
public final class Shipping {
    static final String TOPIC = "shop.public.orders";

    private Shipping() {}

    public static void main(String[] arguments) {
        String broker = System.getenv().getOrDefault("SHOP_BROKER", "localhost:50051");
        try (MqClient client = MqClient.forAddresses(List.of(broker.split(","))).build();
                QueueWorker worker = start(client)) {
            worker.ended().join();
        }
    }

    static QueueWorker start(MqClient client) {
        client.admin().createTopic(TOPIC, 4).join();
        // The key is the row's primary key, so the changes of one row stay in order.
        WorkerConfig config =
                WorkerConfig.group("shipping", TOPIC).concurrency(4).build();
        return client.worker(config, Shipping::ship);
    }

    /** Returning acknowledges the change, and any other exception retries it. A change can arrive twice. */
    private static void ship(LeasedMessage change) {
        String order = change.payloadText();
        if (order.contains("\"item\":null")) {
            throw SettleException.reject("the order has no item");
        }
        System.out.println("shipped " + order);
    }
}
