package com.example.plain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.client.MqClient;
import io.mq.embedded.EmbeddedBroker;
import io.mq.embedded.EmbeddedBrokerExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class ShopTest {
    /** Each test gets its own empty broker. */
    @RegisterExtension
    final EmbeddedBrokerExtension mq = new EmbeddedBrokerExtension();

    @Test
    void billingResumesAfterARestartOfTheBroker(EmbeddedBroker broker) {
        try (MqClient client =
                MqClient.forAddresses(List.of(broker.grpcAddress())).build()) {
            assertEquals(List.of("order 1", "order 2", "order 3"), Shop.run(client));

            broker.restart();

            // Without the commit, the first three orders would be billed again.
            assertEquals(3, Shop.run(client).size());
            assertEquals(6, client.admin().describeTopic(Shop.TOPIC).join().messages());
        }
    }
}
