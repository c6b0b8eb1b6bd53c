package io.mq.system.jms;

import static io.mq.system.jms.WithJms.assertReceivesOnly;
import static io.mq.system.jms.WithJms.next;
import static io.mq.system.jms.WithJms.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.MqConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Checks JMS during a failover, on a cluster that another test has started. */
public final class JmsFailoverChecks {
    private JmsFailoverChecks() {}

    /** Checks that a connection keeps its transaction, subscription, temporary queue and client id. */
    public static void assertSurvives(List<String> addresses, Runnable killLeader) throws JMSException {
        var factory = new MqConnectionFactory(
                String.join(",", addresses) + "?clientId=survivor&idleTimeoutMillis=0&requestTimeoutMillis=30000");
        try (Connection connection = factory.createConnection()) {
            List<JMSException> reported = new CopyOnWriteArrayList<>();
            connection.setExceptionListener(reported::add);
            connection.start();
            Session session = connection.createSession();
            Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
            Queue temporary = session.createTemporaryQueue();
            Topic topic = session.createTopic("jms-failover");
            MessageConsumer subscriber = session.createConsumer(topic);
            MessageConsumer consumer = transacted.createConsumer(temporary);
            send(session, temporary, "before");
            send(transacted, topic, "from " + next(consumer));

            killLeader.run();
            transacted.commit();
            send(session, temporary, "after");

            assertReceivesOnly(subscriber, "from before");
            assertReceivesOnly(consumer, "after");
            assertThatThrownBy(factory::createConnection).isInstanceOf(InvalidClientIDException.class);
            assertThat(reported).isEmpty();
        }
    }
}
