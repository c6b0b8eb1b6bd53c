package io.mq.jms.internal.session;

import io.mq.jms.MqDestination;
import io.mq.jms.MqQueue;
import io.mq.jms.MqTopic;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.consumer.MqBrowser;
import io.mq.jms.internal.consumer.MqConsumer;
import io.mq.jms.internal.destination.ConnectionScope;
import io.mq.jms.internal.destination.Subscription;
import io.mq.jms.internal.message.MqBytesMessage;
import io.mq.jms.internal.message.MqMapMessage;
import io.mq.jms.internal.message.MqMessage;
import io.mq.jms.internal.message.MqObjectMessage;
import io.mq.jms.internal.message.MqStreamMessage;
import io.mq.jms.internal.message.MqTextMessage;
import io.mq.jms.internal.producer.MqProducer;
import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.QueueReceiver;
import jakarta.jms.QueueSender;
import jakarta.jms.QueueSession;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.TopicPublisher;
import jakarta.jms.TopicSession;
import jakarta.jms.TopicSubscriber;
import java.io.Serializable;

/** A session's many factory methods, reduced to the few operations that {@link MqSession} implements. */
public abstract class SessionFactories implements QueueSession, TopicSession {
    final ConnectionScope scope;
    private final Domain domain;

    SessionFactories(ConnectionScope scope, Domain domain) {
        this.scope = scope;
        this.domain = domain;
    }

    abstract boolean isClosed();

    abstract MqProducer producer(Destination destination) throws JMSException;

    abstract MqConsumer consumer(Destination destination, String selector, Subscription subscription)
            throws JMSException;

    final void requireOpen() throws JMSException {
        if (isClosed()) {
            throw JmsErrors.closed("session");
        }
    }

    private void require(Domain needed) throws JMSException {
        requireOpen();
        domain.require(needed);
    }

    @Override
    public Message createMessage() throws JMSException {
        requireOpen();
        return new MqMessage();
    }

    @Override
    public BytesMessage createBytesMessage() throws JMSException {
        requireOpen();
        return new MqBytesMessage();
    }

    @Override
    public MapMessage createMapMessage() throws JMSException {
        requireOpen();
        return new MqMapMessage();
    }

    @Override
    public StreamMessage createStreamMessage() throws JMSException {
        requireOpen();
        return new MqStreamMessage();
    }

    @Override
    public ObjectMessage createObjectMessage() throws JMSException {
        requireOpen();
        return new MqObjectMessage();
    }

    @Override
    public ObjectMessage createObjectMessage(Serializable object) throws JMSException {
        ObjectMessage message = createObjectMessage();
        message.setObject(object);
        return message;
    }

    @Override
    public TextMessage createTextMessage() throws JMSException {
        return createTextMessage(null);
    }

    @Override
    public TextMessage createTextMessage(String text) throws JMSException {
        requireOpen();
        return new MqTextMessage(text);
    }

    @Override
    public Queue createQueue(String name) throws JMSException {
        require(Domain.QUEUES);
        return validated(new MqQueue(name));
    }

    @Override
    public TemporaryQueue createTemporaryQueue() throws JMSException {
        require(Domain.QUEUES);
        return scope.sources().createTemporaryQueue();
    }

    @Override
    public Topic createTopic(String name) throws JMSException {
        require(Domain.TOPICS);
        return validated(new MqTopic(name));
    }

    @Override
    public TemporaryTopic createTemporaryTopic() throws JMSException {
        require(Domain.TOPICS);
        return scope.sources().createTemporaryTopic();
    }

    private static <D extends MqDestination> D validated(D destination) throws JMSException {
        destination.brokerName();
        return destination;
    }

    @Override
    public MessageProducer createProducer(Destination destination) throws JMSException {
        return producer(destination);
    }

    @Override
    public QueueSender createSender(Queue queue) throws JMSException {
        return producer(queue);
    }

    @Override
    public TopicPublisher createPublisher(Topic topic) throws JMSException {
        return producer(topic);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination) throws JMSException {
        return createConsumer(destination, null);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination, String selector) throws JMSException {
        return createConsumer(destination, selector, false);
    }

    @Override
    public MessageConsumer createConsumer(Destination destination, String selector, boolean noLocal)
            throws JMSException {
        return consumer(destination, selector, Subscription.plain(noLocal));
    }

    @Override
    public QueueReceiver createReceiver(Queue queue) throws JMSException {
        return createReceiver(queue, null);
    }

    @Override
    public QueueReceiver createReceiver(Queue queue, String selector) throws JMSException {
        return consumer(queue, selector, Subscription.plain(false));
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic) throws JMSException {
        return createSubscriber(topic, null, false);
    }

    @Override
    public TopicSubscriber createSubscriber(Topic topic, String selector, boolean noLocal) throws JMSException {
        return consumer(topic, selector, Subscription.plain(noLocal));
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name) throws JMSException {
        return createDurableSubscriber(topic, name, null, false);
    }

    @Override
    public TopicSubscriber createDurableSubscriber(Topic topic, String name, String selector, boolean noLocal)
            throws JMSException {
        require(Domain.TOPICS);
        return consumer(topic, selector, Subscription.durable(name, noLocal));
    }

    @Override
    public MessageConsumer createDurableConsumer(Topic topic, String name) throws JMSException {
        return createDurableSubscriber(topic, name);
    }

    @Override
    public MessageConsumer createDurableConsumer(Topic topic, String name, String selector, boolean noLocal)
            throws JMSException {
        return createDurableSubscriber(topic, name, selector, noLocal);
    }

    @Override
    public MessageConsumer createSharedConsumer(Topic topic, String name) throws JMSException {
        return createSharedConsumer(topic, name, null);
    }

    @Override
    public MessageConsumer createSharedConsumer(Topic topic, String name, String selector) throws JMSException {
        require(Domain.TOPICS);
        return consumer(topic, selector, Subscription.shared(name, false));
    }

    @Override
    public MessageConsumer createSharedDurableConsumer(Topic topic, String name) throws JMSException {
        return createSharedDurableConsumer(topic, name, null);
    }

    @Override
    public MessageConsumer createSharedDurableConsumer(Topic topic, String name, String selector) throws JMSException {
        require(Domain.TOPICS);
        return consumer(topic, selector, Subscription.shared(name, true));
    }

    @Override
    public void unsubscribe(String name) throws JMSException {
        require(Domain.TOPICS);
        scope.sources().unsubscribe(name);
    }

    @Override
    public QueueBrowser createBrowser(Queue queue) throws JMSException {
        return createBrowser(queue, null);
    }

    @Override
    public QueueBrowser createBrowser(Queue queue, String selector) throws JMSException {
        require(Domain.QUEUES);
        return MqBrowser.open(scope, queue, selector, this::isClosed);
    }
}
