package com.example.debezium;

import static org.awaitility.Awaitility.await;

import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.QueueFigures;
import io.mq.embedded.EmbeddedBroker;
import io.mq.embedded.EmbeddedBrokerExtension;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ShippingTest {
    @RegisterExtension
    final EmbeddedBrokerExtension mq = new EmbeddedBrokerExtension();

    @Test
    void onlyAnOrderWithoutAnItemBecomesADeadLetter(EmbeddedBroker broker) {
        try (MqClient client =
                MqClient.forAddresses(List.of(broker.grpcAddress())).build()) {
            Shipping.start(client);
            Producer rows = client.producer(Shipping.TOPIC);
            var queue = client.admin().queue(Shipping.TOPIC, "shipping");

            rows.send(Message.of("{\"id\":1,\"item\":\"tea\"}")).join();
            await().atMost(1, TimeUnit.MINUTES)
                    .until(() -> queue.figures()
                                    .join()
                                    .map(QueueFigures::acknowledged)
                                    .orElse(0L)
                            == 1);

            rows.send(Message.of("{\"id\":2,\"item\":null}")).join();
            await().atMost(1, TimeUnit.MINUTES)
                    .until(() -> queue.figures().join().map(QueueFigures::dead).orElse(0L) == 1);
        }
    }
}
