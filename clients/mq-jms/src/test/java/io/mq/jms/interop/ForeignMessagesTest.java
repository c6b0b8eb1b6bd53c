package io.mq.jms.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.client.RealBroker;
import io.mq.jms.MqConnectionFactory;
import io.mq.jms.MqQueue;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.core.client.impl.ClientMessageImpl;
import org.apache.activemq.command.ActiveMQBlobMessage;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQStreamMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.openwire.OpenWireFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the message classes of Artemis and ActiveMQ Classic, in the state in which their consumers return them. */
@Tag("slow")
@Timeout(120)
class ForeignMessagesTest {
    private static final byte[] BYTES = {1, -2, 3};
    private static RealBroker broker;
    private static Connection connection;
    private static Session session;
    private static MessageProducer producer;
    private static MessageConsumer consumer;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new RealBroker(directory);
        broker.start();
        connection = new MqConnectionFactory("127.0.0.1:" + broker.port() + "?idleTimeoutMillis=0").createConnection();
        connection.start();
        session = connection.createSession();
        producer = session.createProducer(new MqQueue("orders"));
        consumer = session.createConsumer(new MqQueue("orders"));
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        broker.stop();
    }

    @Test
    void artemisMessagesOfEveryTypeAreForwarded() throws Exception {
        for (byte type : new byte[] {0, 2, 3, 4, 5, 6}) {
            var core = new ClientMessageImpl(type, true, 0, 0, (byte) 4, 1000);
            var sent = org.apache.activemq.artemis.jms.client.ActiveMQMessage.createMessage(core, null);
            fill(sent);
            sent.setJMSCorrelationIDAsBytes(BYTES);
            sent.doBeforeSend();
            core.setAddress("orders");
            core.putBytesProperty("_AMQ_LVQ_NAME", BYTES);
            core.putBytesProperty("trace", BYTES);
            var received = org.apache.activemq.artemis.jms.client.ActiveMQMessage.createMessage(core, null);
            received.doBeforeReceive();

            Message arrived = forward(received);

            assertThat(arrived.getJMSCorrelationIDAsBytes()).isEqualTo(BYTES);
            assertThat(arrived.getStringProperty("trace")).isEqualTo("Af4D");
        }
    }

    @Test
    void activeMqMessagesOfEveryTypeAreForwarded() throws Exception {
        OpenWireFormat wire = new OpenWireFormat();
        for (ActiveMQMessage sent : List.of(
                new ActiveMQMessage(),
                new ActiveMQTextMessage(),
                new ActiveMQBytesMessage(),
                new ActiveMQMapMessage(),
                new ActiveMQStreamMessage(),
                new ActiveMQObjectMessage())) {
            fill(sent);
            sent.setLongProperty("AMQ_SCHEDULED_DELAY", 1000);
            sent.setJMSDestination(new ActiveMQQueue("orders"));
            sent.setJMSReplyTo(new ActiveMQQueue("replies"));
            sent.onSend();
            var received = (ActiveMQMessage) wire.unmarshal(wire.marshal(sent));
            received.setReadOnlyBody(true);
            received.setReadOnlyProperties(true);

            assertThat(forward(received).getJMSReplyTo()).isEqualTo(new MqQueue("replies"));
        }
    }

    @Test
    void messageThatWouldLoseItsScheduleOrBodyIsRefused() throws Exception {
        Message scheduled = new ActiveMQMessage();
        scheduled.setLongProperty("AMQ_SCHEDULED_DELAY", 1000);

        for (Message message : List.of(scheduled, scheduled, new ActiveMQBlobMessage())) {
            assertThatThrownBy(() -> producer.send(message)).isInstanceOf(MessageFormatException.class);
        }
    }

    @Test
    void binaryDuplicateIdOfArtemisIsRecognized() throws Exception {
        for (byte id : new byte[] {1, 1, 2}) {
            var core = new ClientMessageImpl((byte) 0, true, 0, 0, (byte) 4, 1000);
            core.putBytesProperty("_AMQ_DUPL_ID", new byte[] {id});
            producer.send(org.apache.activemq.artemis.jms.client.ActiveMQMessage.createMessage(core, null));
        }

        assertThat(consumer.receive().getStringProperty("_AMQ_DUPL_ID")).isEqualTo("AQ==");
        assertThat(consumer.receive().getStringProperty("_AMQ_DUPL_ID")).isEqualTo("Ag==");
    }

    @Test
    void artemisGroupPropertyNamesTheGroup() throws Exception {
        Message message = session.createMessage();
        message.setStringProperty("_AMQ_GROUP_ID", "ann");
        producer.send(message);

        assertThat(consumer.receive().getStringProperty("JMSXGroupID")).isEqualTo("ann");
    }

    private static void fill(Message message) throws JMSException {
        message.clearBody();
        message.clearProperties();
        message.setStringProperty("JMSXGroupID", "ann");
        message.setStringProperty("city", "Köln");
        message.setIntProperty("amount", 250);
        if (message instanceof TextMessage text) {
            text.setText("tea");
        } else if (message instanceof BytesMessage bytes) {
            bytes.writeBytes(BYTES);
        } else if (message instanceof MapMessage map) {
            map.setString("item", "tea");
        } else if (message instanceof StreamMessage stream) {
            stream.writeBytes(BYTES);
            stream.writeString("tea");
        } else if (message instanceof ObjectMessage object) {
            object.setObject("tea");
        }
    }

    /** Sends the message twice, and then sends on what has arrived. */
    private static Message forward(Message foreign) throws JMSException {
        producer.send(foreign);
        assertThat(consumer.receive().getJMSMessageID()).startsWith("ID:").isEqualTo(foreign.getJMSMessageID());
        producer.send(foreign);
        producer.send(consumer.receive());
        Message arrived = consumer.receive();

        assertThat(arrived.getObjectProperty("JMSXGroupID")).isEqualTo("ann");
        assertThat(arrived.getObjectProperty("city")).isEqualTo("Köln");
        assertThat(arrived.getObjectProperty("amount")).isEqualTo(250);
        if (foreign instanceof TextMessage || foreign instanceof ObjectMessage) {
            assertThat(arrived.getBody(String.class)).isEqualTo("tea");
        } else if (foreign instanceof BytesMessage) {
            assertThat(arrived.getBody(byte[].class)).isEqualTo(BYTES);
        } else if (foreign instanceof MapMessage) {
            assertThat(arrived.getBody(Object.class)).isEqualTo(Map.of("item", "tea"));
        } else if (foreign instanceof StreamMessage) {
            assertThat(((StreamMessage) arrived).readObject()).isEqualTo(BYTES);
            assertThat(((StreamMessage) arrived).readObject()).isEqualTo("tea");
        }
        return arrived;
    }
}
