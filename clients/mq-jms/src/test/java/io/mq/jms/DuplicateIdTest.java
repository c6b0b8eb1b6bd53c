package io.mq.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.jms.internal.spi.NamedXid;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

class DuplicateIdTest extends WithXaBroker {
    private static final String ID = "_AMQ_DUPL_ID";

    private static JMSProducer with(JMSContext context, Object id) {
        return context.createProducer().setProperty(ID, id);
    }

    @Test
    void everyKindOfSendRecognizesARepeat() throws Exception {
        with(plain, "a").send(orders, "first").send(orders, "plain");
        with(plain, "a").setDeliveryDelay(1).send(orders, "delayed");
        CompletableFuture<Message> sent = new CompletableFuture<>();
        with(plain, "a")
                .setAsync(new CompletionListener() {
                    @Override
                    public void onCompletion(Message message) {
                        sent.complete(message);
                    }

                    @Override
                    public void onException(Message message, Exception failure) {
                        sent.completeExceptionally(failure);
                    }
                })
                .send(orders, "asynchronous");
        sent.join();
        try (JMSContext transacted = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            with(transacted, "a").send(orders, "transacted");
            with(transacted, "b").send(orders, "second");
            transacted.commit();
        }
        try (XAJMSContext xa = factory.createXAContext()) {
            Xid xid = NamedXid.random();
            xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
            with(xa, "b").send(orders, "xa");
            with(xa, "c").send(orders, "third");
            xa.getXAResource().end(xid, XAResource.TMSUCCESS);
            xa.getXAResource().prepare(xid);
            xa.getXAResource().commit(xid, false);
        }

        assertThat(drain(orders)).containsExactly("first", "second", "third");
    }

    @Test
    void transactionCanHaveMoreThanAThousandIds() throws JMSException {
        try (JMSContext transacted = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < 1500; i++) {
                with(transacted, i % 2).send(orders, "m" + i);
            }
            transacted.commit();
        }

        assertThat(drain(orders)).containsExactly("m0", "m1");
    }

    @Test
    void anyValueIsAcceptedAndStaysOnTheMessage() throws JMSException {
        String tooLong = "x".repeat(300);
        for (Object id : List.of(7L, tooLong + 1, tooLong + 2, "")) {
            with(plain, id).send(orders, "m").send(orders, "m");
        }

        try (JMSConsumer consumer = plain.createConsumer(orders)) {
            for (Object id : List.of(7L, tooLong + 1, tooLong + 2, "", "")) {
                assertThat(consumer.receive().getObjectProperty(ID)).isEqualTo(id);
            }
        }
    }

    @Test
    void receivedMessageArrivesAgainInEveryKindOfSession() throws Exception {
        with(plain, "a").send(orders, "job");
        plain.createProducer().send(orders, take(orders));
        plain.createProducer().setDeliveryDelay(1).send(orders, take(orders));
        try (JMSContext transacted = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            transacted.createProducer().send(orders, next(transacted, orders));
            transacted.commit();
        }
        try (XAJMSContext xa = factory.createXAContext()) {
            Xid xid = NamedXid.random();
            xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
            xa.createProducer().send(orders, next(xa, orders));
            xa.getXAResource().end(xid, XAResource.TMSUCCESS);
            xa.getXAResource().prepare(xid);
            xa.getXAResource().commit(xid, false);
        }
        with(plain, "a").send(orders, "repeat");

        assertThat(take(orders).getStringProperty(ID)).isEqualTo("a");
        assertThat(drain(orders)).isEmpty();
    }

    @Test
    void copiedPropertiesReturnThroughAnotherQueueAndAreStoredOnce() throws JMSException {
        Queue retries = newQueue();
        with(plain, 7).send(orders, "job");

        for (Queue to : List.of(retries, orders, retries, orders)) {
            Message received = take(to.equals(orders) ? retries : orders);
            plain.createProducer().send(to, copyOf(received)).send(to, copyOf(received));
        }

        assertThat(drain(orders)).containsExactly("job");
        assertThat(drain(retries)).isEmpty();
    }

    @Test
    void deadLetterReturnsToItsQueue() throws JMSException {
        MqConnectionFactory once =
                new MqConnectionFactory("127.0.0.1:" + broker.port() + "?idleTimeoutMillis=0&maxAttempts=1");
        try (JMSContext transacted = once.createContext(JMSContext.SESSION_TRANSACTED)) {
            with(transacted, "a").send(orders, "job");
            transacted.commit();
            next(transacted, orders);
            transacted.rollback();
        }

        plain.createProducer().send(orders, take(new MqQueue(orders.getQueueName() + ".dlq")));

        assertThat(drain(orders)).containsExactly("job");
    }

    @Test
    void changedIdAndNewDestinationStillRecognizeARepeat() throws JMSException {
        Queue other = newQueue();
        with(plain, "a").send(orders, "first").send(other, "direct");
        with(plain, "b").send(orders, "second");
        Message received = take(orders);

        plain.createProducer().send(other, received);
        with(plain, "b").send(orders, copyOf(received));

        assertThat(drain(other)).containsExactly("direct");
        assertThat(drain(orders)).containsExactly("second");
    }

    @Test
    void retryThatGetsOnlyTheIdArrives() throws JMSException {
        Queue retries = newQueue();
        with(plain, "a").send(orders, "job");
        Message cleared = take(orders);
        cleared.clearProperties();
        with(plain, "a").send(orders, cleared);

        try (JMSContext transacted = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (Queue to : List.of(retries, orders)) {
                next(transacted, to.equals(orders) ? retries : orders);
                with(transacted, "a").send(to, "retry");
                transacted.commit();
            }
            with(transacted, "a").send(orders, "repeat");
            transacted.commit();
        }

        assertThat(drain(orders)).containsExactly("retry");
    }

    private static Message take(Queue queue) {
        return next(plain, queue);
    }

    private static Message next(JMSContext context, Queue queue) {
        try (JMSConsumer consumer = context.createConsumer(queue)) {
            Message message = consumer.receive(30_000);
            assertThat(message).isNotNull();
            return message;
        }
    }

    private static Message copyOf(Message received) throws JMSException {
        Message copy = plain.createTextMessage(received.getBody(String.class));
        for (Enumeration<?> names = received.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            copy.setObjectProperty(name, received.getObjectProperty(name));
        }
        return copy;
    }
}
