package io.mq.system.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.internal.context.Unchecked;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueRequestor;
import jakarta.jms.QueueSession;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Subscriptions, client ids and temporary destinations. */
class JmsTopicsIT extends WithJms {
    @Test
    void eachSubscriberGetsTheLaterMessagesThatItSelects() throws Exception {
        send(session, topic, "early");
        MessageConsumer all = session.createConsumer(topic, "");
        MessageConsumer selective = session.createConsumer(topic, "text = 'local'");
        MessageConsumer remote = session.createConsumer(topic, "text = 'local' OR text = 'remote'", true);
        send(session, topic, "local");
        send(connect("").createSession(), topic, "remote");

        assertReceivesOnly(all, "local", "remote");
        assertReceivesOnly(selective, "local");
        assertReceivesOnly(remote, "remote");
    }

    @Test
    void aDurableSubscriptionWithAnyNameOutlivesItsConnection() throws Exception {
        String options = "clientId=" + "it's Größe/".repeat(30);
        String subscription = "a b.ü".repeat(60);
        try (Connection first = connect(options)) {
            first.createSession().createDurableConsumer(topic, subscription, null, true);
        }
        send(session, topic, "missed");
        Session second = connect(options).createSession();
        send(second, topic, "local");

        assertReceivesOnly(second.createDurableConsumer(topic, subscription, null, true), "missed");
    }

    @Test
    void changingTheSelectorReplacesADurableSubscription() throws Exception {
        Session named = connect("clientId=" + name).createSession();
        named.createDurableConsumer(topic, "s").close();
        send(session, topic, "a");

        assertReceivesOnly(named.createDurableConsumer(topic, "s", "text = 'a'", false));
    }

    @Test
    void aDurableSubscriptionIsExclusiveAndCannotBeDeletedInUse() throws Exception {
        assertThatThrownBy(() -> session.createDurableConsumer(topic, "s")).isInstanceOf(IllegalStateException.class);
        Session named = connect("clientId=" + name).createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = named.createDurableConsumer(topic, "s");
        send(session, topic, "a");
        Message message = consumer.receive(PATIENCE_MILLIS);

        assertThatThrownBy(() -> named.createDurableConsumer(topic, "s")).isInstanceOf(JMSException.class);
        assertThatThrownBy(() -> named.unsubscribe("s")).isInstanceOf(IllegalStateException.class);
        consumer.close();
        assertThatThrownBy(() -> named.createSharedDurableConsumer(topic, "s")).isInstanceOf(JMSException.class);
        assertThatThrownBy(() -> named.unsubscribe("s")).isInstanceOf(IllegalStateException.class);
        named.createDurableConsumer(topic, "s").close();
        message.acknowledge();
        named.unsubscribe("s");
        assertThatThrownBy(() -> named.unsubscribe("s")).isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void aSharedSubscriptionDividesItsMessagesAndEndsWithItsLastConsumer() throws Exception {
        session.createSharedDurableConsumer(topic, name).close();
        try (MessageConsumer one = connect("prefetch=0").createSession().createSharedConsumer(topic, name);
                MessageConsumer two = connect("prefetch=0").createSession().createSharedConsumer(topic, name)) {
            send(session, topic, "a", "b", "c");
            assertThat(List.of(next(one), next(two))).containsExactly("a", "b");
        }

        assertReceivesOnly(session.createSharedConsumer(topic, name));
        assertReceivesOnly(session.createSharedDurableConsumer(topic, name), "a", "b", "c");
    }

    @Test
    void aClientIdIsUniqueAndSetOnlyAtFirst() throws Exception {
        Connection first = connect("clientId=" + name);
        Connection second = closedLater(factory("").createConnection());

        assertThatThrownBy(() -> second.setClientID(name)).isInstanceOf(InvalidClientIDException.class);
        assertThatThrownBy(() -> connection.setClientID("late")).isInstanceOf(IllegalStateException.class);
        first.close();
        second.setClientID(name);
        assertThatThrownBy(() -> second.setClientID("again")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aRequestorGetsItsReplyThroughATemporaryQueue() throws Exception {
        session.createConsumer(queue)
                .setMessageListener(request ->
                        Unchecked.run(() -> send(session, request.getJMSReplyTo(), "re: " + describe(request))));
        QueueSession asking = ((QueueConnection) connect("")).createQueueSession(false, Session.AUTO_ACKNOWLEDGE);
        QueueRequestor requestor = new QueueRequestor(asking, queue);

        assertThat(describe(resultOf(blocked(() -> requestor.request(asking.createTextMessage("a"))))))
                .isEqualTo("re: a");
        requestor.close();
    }

    @Test
    void aTemporaryDestinationBelongsToItsConnection() throws Exception {
        Connection owner = connect("");
        Session owning = owner.createSession();
        TemporaryQueue replies = owning.createTemporaryQueue();
        TemporaryTopic events = owning.createTemporaryTopic();
        MessageConsumer consumer = owning.createConsumer(events);
        send(session, events, "a");
        assertReceivesOnly(consumer, "a");

        assertThatThrownBy(() -> session.createConsumer(replies)).isInstanceOf(InvalidDestinationException.class);
        assertThatThrownBy(events::delete).isInstanceOf(IllegalStateException.class);
        consumer.close();
        events.delete();
        events.delete();
        assertThatThrownBy(() -> send(session, events, "b")).isInstanceOf(InvalidDestinationException.class);
        owner.close();
        assertThatThrownBy(() -> send(session, replies, "b")).isInstanceOf(InvalidDestinationException.class);
    }
}
