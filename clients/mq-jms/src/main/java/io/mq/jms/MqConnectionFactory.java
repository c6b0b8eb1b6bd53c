package io.mq.jms;

import io.mq.jms.internal.client.Options;
import io.mq.jms.internal.connection.MqConnection;
import io.mq.jms.internal.context.MqContext;
import io.mq.jms.internal.context.Unchecked;
import io.mq.jms.internal.session.Domain;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicConnectionFactory;

/**
 * Creates Jakarta Messaging connections to mq.
 *
 * <pre>{@code
 * ConnectionFactory factory = new MqConnectionFactory("localhost:50051");
 * try (JMSContext context = factory.createContext()) {
 *     context.createProducer().send(context.createQueue("orders"), "order 1");
 * }
 * }</pre>
 *
 * <p>Connections with the same servers and credentials share their sockets, so they are cheap to create. They reconnect
 * automatically. Thread-safe.
 */
public class MqConnectionFactory extends ConnectionOptions implements QueueConnectionFactory, TopicConnectionFactory {
    private static final long serialVersionUID = 1;

    /** Creates a factory for {@code localhost:50051}. */
    public MqConnectionFactory() {
        super(Options.DEFAULTS);
    }

    /** Creates a factory for the servers and options of a {@linkplain #setUrl URL}. */
    public MqConnectionFactory(String url) {
        super(Options.DEFAULTS.withUrl(url));
    }

    @Override
    public Connection createConnection() throws JMSException {
        return createConnection(null, null);
    }

    @Override
    public Connection createConnection(String user, String password) throws JMSException {
        return MqConnection.open(options().withUser(user, password), Domain.BOTH);
    }

    @Override
    public QueueConnection createQueueConnection() throws JMSException {
        return createQueueConnection(null, null);
    }

    @Override
    public QueueConnection createQueueConnection(String user, String password) throws JMSException {
        return MqConnection.open(options().withUser(user, password), Domain.QUEUES);
    }

    @Override
    public TopicConnection createTopicConnection() throws JMSException {
        return createTopicConnection(null, null);
    }

    @Override
    public TopicConnection createTopicConnection(String user, String password) throws JMSException {
        return MqConnection.open(options().withUser(user, password), Domain.TOPICS);
    }

    @Override
    public JMSContext createContext() {
        return createContext(JMSContext.AUTO_ACKNOWLEDGE);
    }

    @Override
    public JMSContext createContext(int sessionMode) {
        return createContext(null, null, sessionMode);
    }

    @Override
    public JMSContext createContext(String user, String password) {
        return createContext(user, password, JMSContext.AUTO_ACKNOWLEDGE);
    }

    @Override
    public JMSContext createContext(String user, String password, int sessionMode) {
        return new MqContext(Unchecked.call(() -> createConnection(user, password)), sessionMode);
    }
}
