package io.mq.jms;

import io.mq.jms.internal.connection.MqXaConnection;
import io.mq.jms.internal.context.MqXaContext;
import io.mq.jms.internal.context.Unchecked;
import io.mq.jms.internal.session.Domain;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAJMSContext;
import jakarta.jms.XAQueueConnection;
import jakarta.jms.XAQueueConnectionFactory;
import jakarta.jms.XATopicConnection;
import jakarta.jms.XATopicConnectionFactory;

/**
 * Creates connections whose sessions take part in XA transactions. Outside a transaction, an XA session sends at once
 * and acknowledges automatically. Thread-safe.
 */
public class MqXAConnectionFactory extends MqConnectionFactory
        implements XAQueueConnectionFactory, XATopicConnectionFactory {
    private static final long serialVersionUID = 1;

    /** Creates a factory for {@code localhost:50051}. */
    public MqXAConnectionFactory() {}

    /** Creates a factory for the servers and options of a {@linkplain #setUrl URL}. */
    public MqXAConnectionFactory(String url) {
        super(url);
    }

    @Override
    public XAConnection createXAConnection() throws JMSException {
        return createXAConnection(null, null);
    }

    @Override
    public XAConnection createXAConnection(String user, String password) throws JMSException {
        return MqXaConnection.openXa(options().withUser(user, password), Domain.BOTH);
    }

    @Override
    public XAQueueConnection createXAQueueConnection() throws JMSException {
        return createXAQueueConnection(null, null);
    }

    @Override
    public XAQueueConnection createXAQueueConnection(String user, String password) throws JMSException {
        return MqXaConnection.openXa(options().withUser(user, password), Domain.QUEUES);
    }

    @Override
    public XATopicConnection createXATopicConnection() throws JMSException {
        return createXATopicConnection(null, null);
    }

    @Override
    public XATopicConnection createXATopicConnection(String user, String password) throws JMSException {
        return MqXaConnection.openXa(options().withUser(user, password), Domain.TOPICS);
    }

    @Override
    public XAJMSContext createXAContext() {
        return createXAContext(null, null);
    }

    @Override
    public XAJMSContext createXAContext(String user, String password) {
        return new MqXaContext(Unchecked.call(() -> createXAConnection(user, password)));
    }
}
