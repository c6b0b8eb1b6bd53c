package io.mq.system.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sending to queues, receiving and acknowledging. */
class JmsQueuesIT extends WithJms {
    @Test
    void messagesKeepTheirOrderWithAnyPrefetch() throws Exception {
        String[] texts = IntStream.range(0, 25).mapToObj(Integer::toString).toArray(String[]::new);
        for (int prefetch : new int[] {0, 1, 100}) {
            send(session, queue, texts);
            try (Connection other = connect("prefetch=" + prefetch)) {
                assertReceivesOnly(
                        other.createSession(Session.DUPS_OK_ACKNOWLEDGE).createConsumer(queue), texts);
            }
        }
        assertQueueHolds();
    }

    @Test
    void sendSetsTheHeaderFields() throws Exception {
        Message sent = session.createMessage();
        session.createProducer(queue).send(sent, DeliveryMode.NON_PERSISTENT, 7, 600_000);

        Message received = session.createConsumer(queue).receiveNoWait();
        assertThat(received.getJMSMessageID()).startsWith("ID:").isEqualTo(sent.getJMSMessageID());
        assertThat(received.getJMSDestination()).isEqualTo(queue).isEqualTo(sent.getJMSDestination());
        assertThat(received.getJMSDeliveryMode()).isEqualTo(DeliveryMode.NON_PERSISTENT);
        assertThat(received.getJMSPriority()).isEqualTo(7);
        assertThat(received.getJMSExpiration()).isEqualTo(sent.getJMSTimestamp() + 600_000);
    }

    @Test
    void invalidSendsAreRefusedAndStoreNothing() throws Exception {
        Message message = session.createMessage();
        MessageProducer fixed = session.createProducer(queue);
        MessageProducer free = session.createProducer(null);

        assertThatThrownBy(() -> fixed.send(queue, message)).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> free.send(message)).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> free.send(null, message)).isInstanceOf(InvalidDestinationException.class);
        assertThatThrownBy(() -> fixed.send(null)).isInstanceOf(MessageFormatException.class);
        assertThatThrownBy(() -> fixed.send(message, null)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> fixed.send(message, 0, 4, 0)).hasMessageContaining("delivery mode");
        assertThatThrownBy(() -> fixed.send(message, 1, 10, 0)).hasMessageContaining("priority");
        assertThatThrownBy(() -> fixed.send(session.createTextMessage("x".repeat(110_000))))
                .isInstanceOf(ResourceAllocationException.class)
                .hasMessageContaining("TOO_LARGE");
        message.setLongProperty("_AMQ_SCHED_DELIVERY", 1);
        assertThatThrownBy(() -> fixed.send(message)).hasMessageContaining("setDeliveryDelay");
        assertQueueHolds();
    }

    @Test
    void aConnectionPerMessageKeepsOrderAndCountsNoRedelivery() throws Exception {
        send(session, queue, "a", "b", "c");
        for (String text : List.of("a", "b", "c")) {
            try (Connection brief = connect("")) {
                assertThat(describe(brief.createSession().createConsumer(queue).receiveNoWait()))
                        .isEqualTo(text);
            }
        }
    }

    @Test
    void recoverRestartsAtTheOldestUnacknowledgedMessage() throws Exception {
        send(session, queue, "a", "b", "c", "d");
        Session manual = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = manual.createConsumer(queue);
        Message first = consumer.receive(PATIENCE_MILLIS);
        next(consumer);
        first.acknowledge();
        next(consumer);

        manual.recover();
        assertReceivesOnly(consumer, "c#2", "d");

        manual.close();
        assertThatThrownBy(first::acknowledge).isInstanceOf(IllegalStateException.class);
        assertQueueHolds("c#3", "d#2");
    }

    @Test
    void aMessageCanBeAcknowledgedAfterItsConsumerHasClosed() throws Exception {
        send(session, queue, "a", "b");
        try (Session manual = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            MessageConsumer consumer = manual.createConsumer(queue);
            Message message = consumer.receive(PATIENCE_MILLIS);
            consumer.close();
            assertQueueHolds("b");
            message.acknowledge();
        }
        assertQueueHolds();
    }

    @Test
    void aBodyOfTheWrongTypeRemainsTheNextMessage() throws Exception {
        send(session, queue, "a", "b");
        try (JMSContext context = factory("").createContext()) {
            JMSConsumer consumer = context.createConsumer(queue);
            assertThatThrownBy(() -> consumer.receiveBody(Map.class, PATIENCE_MILLIS))
                    .isInstanceOf(MessageFormatRuntimeException.class);
            assertThat(describe(consumer.receive(PATIENCE_MILLIS))).isEqualTo("a");
            assertThatThrownBy(() -> consumer.receiveBody(Map.class, PATIENCE_MILLIS))
                    .isInstanceOf(MessageFormatRuntimeException.class);
        }
        assertQueueHolds("b");
    }

    @Test
    void selectorsAndBrowsersLeaveOtherMessagesInTheQueue() throws Exception {
        send(session, queue, "a", "b", "c");
        Enumeration<?> browsed = session.createBrowser(queue, "text <> 'a'").getEnumeration();

        assertThat(Collections.list(browsed))
                .map(message -> describe((Message) message))
                .containsExactly("b", "c");
        assertReceivesOnly(session.createConsumer(queue, "text = 'b'"), "b");
        assertQueueHolds("a", "c");
    }

    @Test
    void anInvalidSelectorIsRefusedAtOnce() throws Exception {
        assertThatThrownBy(() -> session.createConsumer(queue, "a =")).isInstanceOf(InvalidSelectorException.class);
        assertThatThrownBy(() -> session.createConsumer(topic, "a =")).isInstanceOf(InvalidSelectorException.class);
        assertThatThrownBy(() -> session.createBrowser(queue, "a =")).isInstanceOf(InvalidSelectorException.class);
    }

    @Test
    void higherPrioritiesComeFirst() throws Exception {
        send(session, queue, "normal");
        session.createProducer(queue).send(session.createTextMessage("urgent"), DeliveryMode.PERSISTENT, 9, 0);

        assertQueueHolds("urgent", "normal");
    }

    @Test
    void aDelayedMessageArrivesNoEarlierThanItsDeliveryTime() throws Exception {
        MessageProducer producer = session.createProducer(queue);
        producer.setDeliveryDelay(300);
        producer.send(session.createMessage());

        Message received = session.createConsumer(queue).receive(PATIENCE_MILLIS);
        assertThat(received.getJMSDeliveryTime())
                .isEqualTo(received.getJMSTimestamp() + 300)
                .isLessThanOrEqualTo(System.currentTimeMillis());
    }

    @Test
    void aMessageExpiresInThePrefetchBuffer() throws Exception {
        MessageConsumer consumer = session.createConsumer(queue);
        send(session, queue, "first");
        next(consumer);
        Message brief = session.createTextMessage("brief");
        session.createProducer(queue).send(brief, DeliveryMode.PERSISTENT, 4, 300);
        send(session, queue, "last");
        eventually(() -> System.currentTimeMillis() > brief.getJMSExpiration());

        assertReceivesOnly(consumer, "last");
    }

    @Test
    void aMissingQueueIsCreatedOnlyIfAllowed() throws Exception {
        Session strict = connect("autoCreate=false").createSession();
        assertThatThrownBy(() -> strict.createProducer(queue)).isInstanceOf(InvalidDestinationException.class);
        assertThatThrownBy(() -> strict.createConsumer(queue)).isInstanceOf(InvalidDestinationException.class);

        send(session, queue, Collections.nCopies(20, "old").toArray(String[]::new));
        client().admin().deleteTopic(name).join();
        send(session, queue, "new");
        assertQueueHolds("new");
    }

    @Test
    void oneNameCannotBeBothAQueueAndATopic() throws Exception {
        send(session, queue, "a");

        assertThatThrownBy(() -> send(session, session.createTopic(name), "b"))
                .isInstanceOf(InvalidDestinationException.class);
    }
}
