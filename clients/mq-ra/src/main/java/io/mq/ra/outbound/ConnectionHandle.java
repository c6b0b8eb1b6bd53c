package io.mq.ra.outbound;

import io.mq.jms.internal.context.Unchecked;
import jakarta.jms.ConnectionConsumer;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicSession;
import jakarta.resource.ResourceException;
import java.util.concurrent.atomic.AtomicBoolean;

/** An application's view of a pooled connection. Closing it returns the connection to the pool. */
public final class ConnectionHandle implements QueueConnection, TopicConnection {
    private final AtomicBoolean closed = new AtomicBoolean();

    private volatile MqManagedConnection managed;
    private volatile SessionHandle session;
    private volatile boolean isStarted;

    ConnectionHandle(MqManagedConnection managed) {
        this.managed = managed;
    }

    MqManagedConnection managed() throws JMSException {
        if (closed.get()) {
            throw new jakarta.jms.IllegalStateException("the connection is closed; create a new one");
        }
        return managed;
    }

    /** Switches to another physical connection, and returns the previous one. */
    MqManagedConnection moveTo(MqManagedConnection next) throws ResourceException {
        MqManagedConnection previous = managed;
        if (!next.equals(previous) && session != null && session.hasChildren()) {
            throw new jakarta.resource.NotSupportedException("open producers and consumers cannot move to another"
                    + " connection; close them in their transaction, or give the pool the level XATransaction");
        }
        managed = next;
        if (isStarted) {
            Unchecked.run(next.physical().connection()::start);
        }
        return previous;
    }

    /** Closes the handle without telling the pool. */
    void invalidate() throws JMSException {
        closed.set(true);
        if (session != null) {
            session.close();
        }
    }

    @Override
    public void close() throws JMSException {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            invalidate();
        } finally {
            managed.handleClosed(this);
        }
    }

    @Override
    public Session createSession() throws JMSException {
        return createSession(Session.AUTO_ACKNOWLEDGE);
    }

    /** The session joins the JTA transaction, and acknowledges automatically without one, whatever the mode is. */
    @Override
    public synchronized Session createSession(int sessionMode) throws JMSException {
        managed();
        if (session != null && session.isOpen()) {
            throw Restrictions.secondSession();
        }
        session = new SessionHandle(
                this, sessionMode == Session.DUPS_OK_ACKNOWLEDGE ? sessionMode : Session.AUTO_ACKNOWLEDGE);
        return session.proxy();
    }

    @Override
    public Session createSession(boolean transacted, int acknowledgeMode) throws JMSException {
        return createSession(transacted ? Session.SESSION_TRANSACTED : acknowledgeMode);
    }

    @Override
    public QueueSession createQueueSession(boolean transacted, int acknowledgeMode) throws JMSException {
        return (QueueSession) createSession(transacted, acknowledgeMode);
    }

    @Override
    public TopicSession createTopicSession(boolean transacted, int acknowledgeMode) throws JMSException {
        return (TopicSession) createSession(transacted, acknowledgeMode);
    }

    @Override
    public void start() throws JMSException {
        managed().physical().connection().start();
        isStarted = true;
    }

    @Override
    public String getClientID() throws JMSException {
        return managed().physical().connection().getClientID();
    }

    @Override
    public ConnectionMetaData getMetaData() throws JMSException {
        return managed().physical().connection().getMetaData();
    }

    @Override
    public ExceptionListener getExceptionListener() throws JMSException {
        return managed().physical().connection().getExceptionListener();
    }

    @Override
    public void stop() throws JMSException {
        throw Restrictions.forbidden("stopping a connection", "close the consumer instead");
    }

    @Override
    public void setClientID(String clientId) throws JMSException {
        throw Restrictions.forbidden("setClientID", "set the connection factory's property clientId");
    }

    @Override
    public void setExceptionListener(ExceptionListener listener) throws JMSException {
        throw Restrictions.forbidden("an exception listener", "remove it, because connections reconnect automatically");
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Destination destination, String selector, ServerSessionPool pool, int max) throws JMSException {
        throw Restrictions.listener();
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(Queue queue, String selector, ServerSessionPool pool, int max)
            throws JMSException {
        throw Restrictions.listener();
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(Topic topic, String selector, ServerSessionPool pool, int max)
            throws JMSException {
        throw Restrictions.listener();
    }

    @Override
    public ConnectionConsumer createSharedConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int max) throws JMSException {
        throw Restrictions.listener();
    }

    @Override
    public ConnectionConsumer createDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int max) throws JMSException {
        throw Restrictions.listener();
    }

    @Override
    public ConnectionConsumer createSharedDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int max) throws JMSException {
        throw Restrictions.listener();
    }
}
