package com.example.billing;

import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import io.mq.embedded.EmbeddedBrokerExtension;
import io.mq.jms.MqConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The test acts as the container: it passes each message to a bean, and ends the transaction. */
@Timeout(120)
class BillingBeanTest {
    @RegisterExtension
    final EmbeddedBrokerExtension mq = new EmbeddedBrokerExtension();

    private JMSContext messaging;
    private Queue orders;
    private JMSConsumer consumer;

    @BeforeEach
    void connect() {
        messaging = new MqConnectionFactory(mq.broker().grpcAddress()).createContext(JMSContext.SESSION_TRANSACTED);
        orders = messaging.createQueue("billing-orders");
        consumer = messaging.createConsumer(orders);
    }

    @AfterEach
    void disconnect() {
        messaging.close();
    }

    @Test
    void orderIsBilledOnItsFirstDelivery() {
        place("order 1");

        assertBilled(deliver(), "order 1, delivery 1");
    }

    @Test
    void flakyOrderIsBilledAfterOneRollback() {
        place("flaky order");

        verify(deliver().context).setRollbackOnly();
        messaging.rollback();

        assertBilled(deliver(), "flaky order, delivery 2");
    }

    private void place(String order) {
        messaging.createProducer().send(orders, order);
        messaging.commit();
    }

    /** Returns a new bean that has handled the next message. */
    private BillingBean deliver() {
        BillingBean bean = new BillingBean();
        bean.database = mock();
        bean.context = mock();
        bean.onMessage(consumer.receive());
        return bean;
    }

    private static void assertBilled(BillingBean bean, String text) {
        verify(bean.database).persist(argThat((Invoice invoice) -> text.equals(invoice.getText())));
        verify(bean.context, never()).setRollbackOnly();
    }
}
