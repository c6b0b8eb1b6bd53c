package com.example.springjms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.embedded.EmbeddedBrokerExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@DirtiesContext // Closes the application before its broker.
class ShopApplicationTest {
    @RegisterExtension
    static final EmbeddedBrokerExtension MQ = new EmbeddedBrokerExtension();

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("shop.broker", MQ.broker()::grpcAddress);
    }

    @Test
    void preorderIsShippedTheNextDay(@Autowired JmsTemplate jms) {
        Duration day = Duration.ofDays(1);
        JmsTemplate tomorrow = new JmsTemplate(jms.getConnectionFactory());
        tomorrow.setDeliveryDelay(day.toMillis());

        tomorrow.convertAndSend("shop.orders", "coffee");
        jms.convertAndSend("shop.orders", "milk");
        assertEquals("shipped milk", jms.receiveAndConvert("shop.shipments"));

        MQ.broker().advance(day);
        assertEquals("shipped coffee", jms.receiveAndConvert("shop.shipments"));
    }
}
