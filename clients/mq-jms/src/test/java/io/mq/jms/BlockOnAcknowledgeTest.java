package io.mq.jms;

import static jakarta.jms.JMSContext.AUTO_ACKNOWLEDGE;
import static jakarta.jms.JMSContext.CLIENT_ACKNOWLEDGE;
import static jakarta.jms.JMSContext.DUPS_OK_ACKNOWLEDGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.RealBroker;
import io.mq.client.Relay;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(90)
class BlockOnAcknowledgeTest {
    private static final Queue ORDERS = new MqQueue("orders");

    private RealBroker broker;
    private Relay relay;
    private MqConnectionFactory factory;
    private JMSContext other;

    @BeforeEach
    void sendThreeMessagesOfAGroup(@TempDir Path directory) throws IOException {
        broker = new RealBroker(directory);
        broker.start();
        relay = new Relay(broker.port());
        factory =
                new MqConnectionFactory("127.0.0.1:" + relay.port() + "?idleTimeoutMillis=0&blockOnAcknowledge=false");
        other = new MqConnectionFactory("127.0.0.1:" + broker.port() + "?idleTimeoutMillis=0").createContext();
        other.createProducer()
                .setProperty("JMSXGroupID", "k")
                .send(ORDERS, "a")
                .send(ORDERS, "b")
                .send(ORDERS, "c");
    }

    @AfterEach
    void stop() throws IOException {
        other.close();
        relay.close();
        broker.stop();
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO_ACKNOWLEDGE, CLIENT_ACKNOWLEDGE, DUPS_OK_ACKNOWLEDGE})
    void closeStoresTheAcknowledgements(int mode) throws Exception {
        try (JMSContext context = factory.createContext(mode)) {
            JMSConsumer consumer = context.createConsumer(ORDERS);
            consumer.receive().acknowledge();
            consumer.receive().acknowledge();
        }
        assertThat(other.createConsumer(ORDERS).receiveBody(String.class)).isEqualTo("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO_ACKNOWLEDGE, CLIENT_ACKNOWLEDGE})
    void deliveryDoesNotWaitForConfirmations(int mode) throws Exception {
        try (JMSContext context = factory.createContext(mode)) {
            JMSConsumer consumer = context.createConsumer(ORDERS);
            consumer.receive();
            relay.dropResponses();
            consumer.receive().acknowledge();

            assertThat(consumer.receiveBodyNoWait(String.class)).isEqualTo("c");
            relay.cut();
            relay.resume();
        }
    }

    @Test
    void recoverDoesNotUndoAnUnconfirmedAcknowledgement() throws Exception {
        try (JMSContext context = factory.createContext(CLIENT_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(ORDERS);
            consumer.receive().acknowledge();
            consumer.receive();
            context.recover();

            assertThat(consumer.receiveBody(String.class)).isEqualTo("b");
        }
    }
}
