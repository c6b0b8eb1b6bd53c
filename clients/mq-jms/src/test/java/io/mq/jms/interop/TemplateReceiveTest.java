package io.mq.jms.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.internal.transaction.BranchId;
import io.mq.jms.WithXaBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Receives with a new consumer for each message, as Spring's {@link JmsTemplate} does. */
@Tag("slow")
class TemplateReceiveTest extends WithXaBroker {
    private static final int WAIT_MILLIS = 60_000;

    private final JmsTemplate template = new JmsTemplate(factory);
    private final TransactionTemplate transactions = new TransactionTemplate(new JmsTransactionManager(factory));

    private void send(int count, IntFunction<String> groups) {
        try (JMSContext context = factory.createContext(Session.SESSION_TRANSACTED)) {
            for (int i = 0; i < count; i++) {
                context.createProducer()
                        .setProperty("JMSXGroupID", groups.apply(i))
                        .send(orders, "m" + i);
            }
            context.commit();
        }
    }

    private void assertTemplateReceives(int count) {
        template.setReceiveTimeout(WAIT_MILLIS);
        IntStream.range(0, count)
                .forEach(i -> assertThat(template.receiveAndConvert(orders)).isEqualTo("m" + i));
    }

    private void assertQueueIsEmpty() {
        template.setReceiveTimeout(JmsTemplate.RECEIVE_TIMEOUT_NO_WAIT);
        assertThat(template.receive(orders)).isNull();
    }

    private String receiveOne(Session session, String selector) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(orders, selector)) {
            return consumer.receive(WAIT_MILLIS).getBody(String.class);
        }
    }

    @Test
    void transactionReceivesMoreMessagesThanItMayHaveStreams() {
        send(1001, i -> null);

        transactions.executeWithoutResult(status -> assertTemplateReceives(1001));

        assertQueueIsEmpty();
    }

    @Test
    void transactionReceivesWholeGroupsInOrderAlsoAfterARollback() {
        send(10, i -> "g" + i % 2);

        transactions.executeWithoutResult(status -> {
            assertTemplateReceives(7);
            status.setRollbackOnly();
        });
        transactions.executeWithoutResult(status -> assertTemplateReceives(10));

        assertQueueIsEmpty();
    }

    @Test
    void branchReceivesAWholeGroupThroughSeveralConnections() throws Exception {
        send(3, i -> "g");
        Xid branch = new BranchId(1, "01", "01");
        XAResource resource = null;

        for (int i = 0; i < 3; i++) {
            try (XAConnection connection = factory.createXAConnection()) {
                connection.start();
                XASession session = connection.createXASession();
                resource = session.getXAResource();
                resource.start(branch, i == 0 ? XAResource.TMNOFLAGS : XAResource.TMJOIN);
                assertThat(receiveOne(session, null)).isEqualTo("m" + i);
                resource.end(branch, XAResource.TMSUCCESS);
            }
        }
        resource.prepare(branch);
        resource.commit(branch, false);

        assertQueueIsEmpty();
    }

    @Test
    void otherSessionsAndSelectorsDoNotContinueAGroup() throws JMSException {
        send(4, List.of("a", "a", "b", "c")::get);
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session first = connection.createSession(Session.SESSION_TRANSACTED);
            Session second = connection.createSession(Session.SESSION_TRANSACTED);

            assertThat(receiveOne(first, "JMSXGroupID <> 'c'")).isEqualTo("m0");
            assertThat(receiveOne(first, "JMSXGroupID = 'c'")).isEqualTo("m3");
            assertThat(receiveOne(second, "JMSXGroupID <> 'c'")).isEqualTo("m2");
        }
    }

    @Test
    void closingAConsumerAgainDoesNotAffectItsSuccessor() throws JMSException {
        send(2, i -> "g");
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            MessageConsumer first = session.createConsumer(orders);
            assertThat(first.receive(WAIT_MILLIS)).isNotNull();
            first.close();
            MessageConsumer second = session.createConsumer(orders);

            first.close();

            assertThat(second.receive(WAIT_MILLIS)).isNotNull();
        }
    }
}
