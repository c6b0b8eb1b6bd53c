package io.mq.jms;

import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.client.Relay;
import io.mq.jms.internal.spi.NamedXid;
import jakarta.jms.Connection;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XAJMSContext;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a transaction survives a network outage, and the departure of those to whom it replies. */
class DisruptedTransactionsTest extends WithXaBroker {

    @Test
    @Tag("slow")
    void noConsumerOfATransactionReceivesAMessageAgainAfterAnOutage() throws Exception {
        Queue grouped = newQueue();
        for (String text : List.of("a", "b", "c")) {
            plain.createProducer().send(orders, text);
            plain.createProducer().setProperty("JMSXGroupID", "g").send(grouped, text);
        }
        try (Relay relay = new Relay(broker.port());
                JMSContext context = factoryFor(relay.port()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer kept = context.createConsumer(grouped);
            try (JMSConsumer closed = context.createConsumer(orders)) {
                for (String text : List.of("a", "b")) {
                    assertThat(kept.receiveBody(String.class)).isEqualTo(text);
                    assertThat(closed.receiveBody(String.class)).isEqualTo(text);
                }
            }

            relay.cut();
            await().forever().until(() -> waiting(orders) == 3 && waiting(grouped) == 3);
            relay.resume();

            assertThat(kept.receiveBody(String.class)).isEqualTo("c");
            assertThat(context.createConsumer(orders).receiveBody(String.class)).isEqualTo("c");
            context.commit();
        }
        assertThat(drain(orders)).isEmpty();
        assertThat(drain(grouped)).isEmpty();
    }

    private static int waiting(Queue queue) throws JMSException {
        try (var browser = plain.createBrowser(queue)) {
            Enumeration<?> messages = browser.getEnumeration();
            return Collections.list(messages).size();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "one phase", "two phases"})
    void onlyTheRepliesToDeletedQueuesAreDropped(String commit) throws Exception {
        long dropped = broker.droppedReplies();
        List<TemporaryQueue> replies =
                Stream.generate(plain::createTemporaryQueue).limit(3).toList();
        plain.createProducer().send(orders, "request");
        Xid xid = NamedXid.random();
        try (JMSContext local = factory.createContext(JMSContext.SESSION_TRANSACTED);
                XAJMSContext xa = factory.createXAContext()) {
            JMSContext context = commit.equals("local") ? local : xa;
            XAResource resource = xa.getXAResource();
            resource.start(xid, TMNOFLAGS);
            context.createConsumer(orders).receive();
            replies.forEach(queue -> context.createProducer().send(queue, "reply"));
            context.createProducer().send(orders, "booking");
            resource.end(xid, TMSUCCESS);
            replies.get(0).delete();
            replies.get(2).delete();

            local.commit();
            if (commit.equals("two phases")) {
                resource.prepare(xid);
            }
            resource.commit(xid, !commit.equals("two phases"));
        }

        assertThat(drain(orders)).containsExactly("booking");
        assertThat(drain(replies.get(1))).containsExactly("reply");
        assertThat(broker.droppedReplies()).isEqualTo(dropped + 2);
    }

    @Test
    void replyToAQueueThatIsAlreadyDeletedIsDropped() throws Exception {
        long dropped = broker.droppedReplies();
        TemporaryQueue replies = plain.createTemporaryQueue();
        replies.delete();
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            session.createProducer(replies).send(session.createTextMessage("reply"));
            session.createProducer(orders).send(session.createTextMessage("booking"));
            assertThatThrownBy(() -> session.createProducer(new MqQueue("tmp.invented")))
                    .isInstanceOf(InvalidDestinationException.class);
            session.commit();
        }

        assertThat(drain(orders)).containsExactly("booking");
        assertThat(broker.droppedReplies()).isEqualTo(dropped + 1);
    }

    @Test
    void branchWithOnlyADroppedReplyIsReadOnly() throws Exception {
        TemporaryQueue replies = plain.createTemporaryQueue();
        Xid xid = NamedXid.random();
        try (XAJMSContext context = factory.createXAContext()) {
            context.getXAResource().start(xid, TMNOFLAGS);
            context.createProducer().send(replies, "reply");
            context.getXAResource().end(xid, TMSUCCESS);
            replies.delete();

            assertThat(context.getXAResource().prepare(xid)).isEqualTo(XAResource.XA_RDONLY);
        }
    }

    @Test
    void replyOutsideATransactionIsRefused() {
        Queue replies;
        try (JMSContext requester = factoryFor(broker.port()).createContext()) {
            replies = requester.createTemporaryQueue();
            plain.createProducer().send(replies, "first");
        }

        assertThatThrownBy(() -> plain.createProducer().send(replies, "second"))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
    }
}
