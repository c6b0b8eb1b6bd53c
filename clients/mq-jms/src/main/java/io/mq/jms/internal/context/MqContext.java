package io.mq.jms.internal.context;

import io.mq.jms.internal.spi.ProviderSession;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.io.Serializable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A connection and one session. The session is created on first use, so that the client id can be set before. */
public class MqContext implements JMSContext {

    private final Connection connection;
    private final int sessionMode;

    /** The number of open contexts that share the connection. The last one closes it. */
    private final AtomicInteger openContexts;

    private final AtomicBoolean closing = new AtomicBoolean();

    /** Set only after closing has finished, because a running listener may use the context until then. */
    private volatile boolean closed;

    private volatile Session session;
    private volatile MessageProducer producer;
    private volatile boolean autoStart = true;

    /** Takes ownership of the connection, and closes it if the session mode is not valid. */
    public MqContext(Connection connection, int sessionMode) {
        this(connection, sessionMode, new AtomicInteger());
    }

    private MqContext(Connection connection, int sessionMode, AtomicInteger openContexts) {
        if (sessionMode < SESSION_TRANSACTED || sessionMode > DUPS_OK_ACKNOWLEDGE) {
            if (openContexts.get() == 0) {
                Unchecked.run(connection::close);
            }
            throw new JMSRuntimeException("the session mode is " + sessionMode
                    + ", expected SESSION_TRANSACTED, AUTO_ACKNOWLEDGE, CLIENT_ACKNOWLEDGE or DUPS_OK_ACKNOWLEDGE");
        }
        this.connection = connection;
        this.sessionMode = sessionMode;
        this.openContexts = openContexts;
        openContexts.incrementAndGet();
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateRuntimeException("the JMSContext is closed; create a new one");
        }
    }

    private Connection connection() {
        requireOpen();
        return connection;
    }

    Session openSession() throws JMSException {
        return connection.createSession(sessionMode);
    }

    final synchronized Session session() throws JMSException {
        requireOpen();
        if (session == null) {
            session = openSession();
        }
        return session;
    }

    /** All of the context's {@link JMSProducer}s share this producer, because they are never closed. */
    final synchronized MessageProducer producer() throws JMSException {
        requireOpen();
        if (producer == null) {
            producer = session().createProducer(null);
        }
        return producer;
    }

    private JMSConsumer consumer(Unchecked.Call<MessageConsumer> creation) {
        JMSConsumer consumer = new ContextConsumer(Unchecked.call(creation));
        if (autoStart) {
            Unchecked.run(connection::start);
        }
        return consumer;
    }

    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        try {
            if (openContexts.decrementAndGet() == 0) {
                connection.close();
            } else if (session != null) {
                session.close();
            }
            closed = true;
        } catch (jakarta.jms.IllegalStateException calledByOwnListener) {
            openContexts.incrementAndGet();
            closing.set(false);
            throw Unchecked.of(calledByOwnListener);
        } catch (JMSException e) {
            closed = true;
            throw Unchecked.of(e);
        }
    }

    @Override
    public void acknowledge() {
        Unchecked.run(() -> ((ProviderSession) session()).acknowledge());
    }

    @Override
    public JMSContext createContext(int mode) {
        return new MqContext(connection(), mode, openContexts);
    }

    @Override
    public JMSProducer createProducer() {
        Unchecked.run(this::session);
        return new ContextProducer(this);
    }

    @Override
    public void setAutoStart(boolean autoStart) {
        requireOpen();
        this.autoStart = autoStart;
    }

    @Override
    public boolean getAutoStart() {
        requireOpen();
        return autoStart;
    }

    @Override
    public int getSessionMode() {
        return Unchecked.call(() -> session().getAcknowledgeMode());
    }

    @Override
    public String getClientID() {
        return Unchecked.call(() -> connection().getClientID());
    }

    @Override
    public void setClientID(String clientId) {
        Unchecked.run(() -> connection().setClientID(clientId));
    }

    @Override
    public ConnectionMetaData getMetaData() {
        return Unchecked.call(() -> connection().getMetaData());
    }

    @Override
    public ExceptionListener getExceptionListener() {
        return Unchecked.call(() -> connection().getExceptionListener());
    }

    @Override
    public void setExceptionListener(ExceptionListener listener) {
        Unchecked.run(() -> connection().setExceptionListener(listener));
    }

    @Override
    public void start() {
        Unchecked.run(() -> connection().start());
    }

    @Override
    public void stop() {
        Unchecked.run(() -> connection().stop());
    }

    @Override
    public boolean getTransacted() {
        return Unchecked.call(() -> session().getTransacted());
    }

    @Override
    public void commit() {
        Unchecked.run(() -> session().commit());
    }

    @Override
    public void rollback() {
        Unchecked.run(() -> session().rollback());
    }

    @Override
    public void recover() {
        Unchecked.run(() -> session().recover());
    }

    @Override
    public Message createMessage() {
        return Unchecked.call(() -> session().createMessage());
    }

    @Override
    public BytesMessage createBytesMessage() {
        return Unchecked.call(() -> session().createBytesMessage());
    }

    @Override
    public MapMessage createMapMessage() {
        return Unchecked.call(() -> session().createMapMessage());
    }

    @Override
    public ObjectMessage createObjectMessage() {
        return Unchecked.call(() -> session().createObjectMessage());
    }

    @Override
    public ObjectMessage createObjectMessage(Serializable object) {
        return Unchecked.call(() -> session().createObjectMessage(object));
    }

    @Override
    public StreamMessage createStreamMessage() {
        return Unchecked.call(() -> session().createStreamMessage());
    }

    @Override
    public TextMessage createTextMessage() {
        return Unchecked.call(() -> session().createTextMessage());
    }

    @Override
    public TextMessage createTextMessage(String text) {
        return Unchecked.call(() -> session().createTextMessage(text));
    }

    @Override
    public Queue createQueue(String name) {
        return Unchecked.call(() -> session().createQueue(name));
    }

    @Override
    public Topic createTopic(String name) {
        return Unchecked.call(() -> session().createTopic(name));
    }

    @Override
    public TemporaryQueue createTemporaryQueue() {
        return Unchecked.call(() -> session().createTemporaryQueue());
    }

    @Override
    public TemporaryTopic createTemporaryTopic() {
        return Unchecked.call(() -> session().createTemporaryTopic());
    }

    @Override
    public QueueBrowser createBrowser(Queue queue) {
        return Unchecked.call(() -> session().createBrowser(queue));
    }

    @Override
    public QueueBrowser createBrowser(Queue queue, String selector) {
        return Unchecked.call(() -> session().createBrowser(queue, selector));
    }

    @Override
    public void unsubscribe(String name) {
        Unchecked.run(() -> session().unsubscribe(name));
    }

    @Override
    public JMSConsumer createConsumer(Destination destination) {
        return consumer(() -> session().createConsumer(destination));
    }

    @Override
    public JMSConsumer createConsumer(Destination destination, String selector) {
        return consumer(() -> session().createConsumer(destination, selector));
    }

    @Override
    public JMSConsumer createConsumer(Destination destination, String selector, boolean noLocal) {
        return consumer(() -> session().createConsumer(destination, selector, noLocal));
    }

    @Override
    public JMSConsumer createDurableConsumer(Topic topic, String name) {
        return consumer(() -> session().createDurableConsumer(topic, name));
    }

    @Override
    public JMSConsumer createDurableConsumer(Topic topic, String name, String selector, boolean noLocal) {
        return consumer(() -> session().createDurableConsumer(topic, name, selector, noLocal));
    }

    @Override
    public JMSConsumer createSharedDurableConsumer(Topic topic, String name) {
        return consumer(() -> session().createSharedDurableConsumer(topic, name));
    }

    @Override
    public JMSConsumer createSharedDurableConsumer(Topic topic, String name, String selector) {
        return consumer(() -> session().createSharedDurableConsumer(topic, name, selector));
    }

    @Override
    public JMSConsumer createSharedConsumer(Topic topic, String name) {
        return consumer(() -> session().createSharedConsumer(topic, name));
    }

    @Override
    public JMSConsumer createSharedConsumer(Topic topic, String name, String selector) {
        return consumer(() -> session().createSharedConsumer(topic, name, selector));
    }
}
