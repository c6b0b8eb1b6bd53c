package io.mq.jms;

import io.mq.client.RealBroker;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives a test class a broker in this process, and each test a queue of its own. */
@Timeout(180)
public abstract class WithXaBroker {
    protected static RealBroker broker;
    protected static MqXAConnectionFactory factory;
    protected static JMSContext plain;

    protected final Queue orders = newQueue();

    @BeforeAll
    protected static void startBroker(@TempDir Path directory) {
        broker = new RealBroker(directory);
        broker.start();
        factory = factoryFor(broker.port());
        plain = factory.createContext();
    }

    @AfterAll
    protected static void stopBroker() throws IOException {
        plain.close();
        broker.stop();
    }

    static MqXAConnectionFactory factoryFor(int port) {
        return new MqXAConnectionFactory("127.0.0.1:" + port + "?idleTimeoutMillis=0&maxAttempts=100");
    }

    protected static Queue newQueue() {
        return new MqQueue("queue-" + UUID.randomUUID());
    }

    protected static List<String> drain(Queue queue) {
        try (JMSConsumer consumer = plain.createConsumer(queue)) {
            return Stream.generate(() -> consumer.receiveBodyNoWait(String.class))
                    .takeWhile(Objects::nonNull)
                    .toList();
        }
    }
}
