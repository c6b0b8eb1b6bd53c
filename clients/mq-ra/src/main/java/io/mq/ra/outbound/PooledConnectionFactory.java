package io.mq.ra.outbound;

import io.mq.jms.internal.context.MqContext;
import io.mq.jms.internal.context.Unchecked;
import io.mq.ra.connection.ConnectionSettings;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicConnectionFactory;
import jakarta.resource.Referenceable;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionManager;
import java.io.Serializable;
import javax.naming.Reference;

/** The connection factory that applications look up. It borrows connections from the container's pool. */
public final class PooledConnectionFactory
        implements QueueConnectionFactory, TopicConnectionFactory, Referenceable, Serializable {
    private static final long serialVersionUID = 1;

    private final MqManagedConnectionFactory factory;
    private final ConnectionManager pool;
    private Reference reference;

    PooledConnectionFactory(MqManagedConnectionFactory factory, ConnectionManager pool) {
        this.factory = factory;
        this.pool = pool;
    }

    /** Returns the settings for a bean that names this factory. */
    public ConnectionSettings settings() {
        return factory.settings();
    }

    private ConnectionHandle borrow(String user, String password) throws JMSException {
        try {
            return (ConnectionHandle) pool.allocateConnection(factory, new Credentials(user, password));
        } catch (ResourceException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof JMSException original) {
                    throw original;
                }
            }
            JMSException failure =
                    new JMSException("cannot get a connection from the pool: " + e.getMessage(), null, e);
            failure.initCause(e);
            throw failure;
        }
    }

    @Override
    public Connection createConnection() throws JMSException {
        return borrow(null, null);
    }

    @Override
    public Connection createConnection(String user, String password) throws JMSException {
        return borrow(user, password);
    }

    @Override
    public QueueConnection createQueueConnection() throws JMSException {
        return borrow(null, null);
    }

    @Override
    public QueueConnection createQueueConnection(String user, String password) throws JMSException {
        return borrow(user, password);
    }

    @Override
    public TopicConnection createTopicConnection() throws JMSException {
        return borrow(null, null);
    }

    @Override
    public TopicConnection createTopicConnection(String user, String password) throws JMSException {
        return borrow(user, password);
    }

    @Override
    public JMSContext createContext() {
        return createContext(null, null);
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
        return new MqContext(Unchecked.call(() -> borrow(user, password)), sessionMode) {
            @Override
            public JMSContext createContext(int mode) {
                throw Unchecked.of(Restrictions.secondSession());
            }
        };
    }

    @Override
    public Reference getReference() {
        return reference;
    }

    @Override
    public void setReference(Reference reference) {
        this.reference = reference;
    }
}
