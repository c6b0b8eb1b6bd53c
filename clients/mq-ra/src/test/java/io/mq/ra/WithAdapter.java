package io.mq.ra;

import io.mq.client.RealBroker;
import io.mq.jms.MqConnectionFactory;
import io.mq.jms.MqQueue;
import io.mq.jms.internal.context.Unchecked;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a broker, an adapter, and a plain JMS client. */
@Timeout(120)
abstract class WithAdapter {
    static final Queue ORDERS = new MqQueue("orders");

    final MqResourceAdapter adapter = new MqResourceAdapter();

    RealBroker broker;
    JMSContext outside;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new RealBroker(directory);
        broker.start();
        adapter.setUrl("127.0.0.1:" + broker.port());
        outside = new MqConnectionFactory(adapter.getUrl() + "?idleTimeoutMillis=0").createContext();
    }

    @AfterEach
    void stop() throws IOException {
        adapter.stop();
        outside.close();
        broker.stop();
    }

    void send(Destination destination, String... texts) {
        Stream.of(texts).forEach(text -> outside.createProducer().send(destination, text));
    }

    String nextOrder() {
        try (JMSConsumer consumer = outside.createConsumer(ORDERS)) {
            return describe(consumer.receive());
        }
    }

    /** Returns {@code text#deliveryCount}. */
    static String describe(Message message) {
        return Unchecked.call(() -> message.getBody(String.class) + "#" + message.getIntProperty("JMSXDeliveryCount"));
    }
}
