package io.mq.jms.internal.connection;

import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Option;
import io.mq.jms.internal.client.Options;
import io.mq.jms.internal.client.Threads;
import io.mq.jms.internal.consumer.Consumers;
import io.mq.jms.internal.destination.ConnectionScope;
import io.mq.jms.internal.session.Domain;
import io.mq.jms.internal.session.MqSession;
import jakarta.jms.ConnectionConsumer;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicSession;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;

/** A connection and its sessions. Thread-safe. It never waits for a listener while it holds its lock. */
public class MqConnection implements QueueConnection, TopicConnection {
    private static final Logger LOG = System.getLogger(MqConnection.class.getName());

    final ConnectionScope scope;
    private final Domain domain;
    private final Set<MqSession> sessions = ConcurrentHashMap.newKeySet();
    private final ExecutorService reports = Threads.serial(Threads.detached("mq-jms-exceptions"));
    private final ExceptionListener reporter = this::report;

    /** Guards the changes of state. Not the connection itself, which an application may lock. */
    private final Object lock = new Object();

    private volatile ExceptionListener exceptionListener;

    /** The context class loader of the application that has set the listener. */
    private volatile ClassLoader listenerLoader;

    private boolean isUsed;
    private boolean isStarted;
    private boolean isClosing;
    private volatile boolean isClosed;

    MqConnection(Options options, Domain domain) throws JMSException {
        this.domain = domain;
        scope = new ConnectionScope(options, reporter);
    }

    public static MqConnection open(Options options, Domain domain) throws JMSException {
        return connect(new MqConnection(options, domain));
    }

    static <C extends MqConnection> C connect(C connection) throws JMSException {
        ConnectionScope scope = connection.scope;
        try {
            if (!scope.options().flag(Option.LAZY_CONNECT)) {
                scope.shared().reachability().require();
            }
            if (scope.options().text(Option.CLIENT_ID) != null) {
                scope.claimClientId(scope.options().text(Option.CLIENT_ID));
            }
            return connection;
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public Session createSession() throws JMSException {
        return createSession(Session.AUTO_ACKNOWLEDGE);
    }

    @Override
    public Session createSession(int mode) throws JMSException {
        return createSession(mode == Session.SESSION_TRANSACTED, mode);
    }

    @Override
    public Session createSession(boolean transacted, int mode) throws JMSException {
        return session(Domain.BOTH, transacted, mode);
    }

    @Override
    public QueueSession createQueueSession(boolean transacted, int mode) throws JMSException {
        return session(Domain.QUEUES, transacted, mode);
    }

    @Override
    public TopicSession createTopicSession(boolean transacted, int mode) throws JMSException {
        return session(Domain.TOPICS, transacted, mode);
    }

    private MqSession session(Domain kind, boolean transacted, int mode) throws JMSException {
        requireOpen();
        if (!transacted && (mode < Session.AUTO_ACKNOWLEDGE || mode > Session.DUPS_OK_ACKNOWLEDGE)) {
            throw new JMSException(
                    "the acknowledgement mode is " + mode
                            + ", expected AUTO_ACKNOWLEDGE, CLIENT_ACKNOWLEDGE or DUPS_OK_ACKNOWLEDGE, or a transacted session");
        }
        return add(onClose -> new MqSession(scope, kind, transacted ? Session.SESSION_TRANSACTED : mode, onClose));
    }

    final <S extends MqSession> S add(Function<Consumer<MqSession>, S> create) throws JMSException {
        synchronized (lock) {
            use();
            scope.requireIntact();
            S session = create.apply(sessions::remove);
            session.consumers().setStarted(isStarted);
            sessions.add(session);
            return session;
        }
    }

    @Override
    public String getClientID() throws JMSException {
        requireOpen();
        return scope.clientId();
    }

    @Override
    public void setClientID(String id) throws JMSException {
        synchronized (lock) {
            if (getClientID() != null || isUsed) {
                throw new IllegalStateException(
                        "the connection already has a client id or is in use; set the id once, right after creating it");
            }
            scope.claimClientId(id);
        }
    }

    @Override
    public ConnectionMetaData getMetaData() throws JMSException {
        requireOpen();
        return new MqMetaData(this);
    }

    /** Fails during an outage, unless the connection is lazy or closed. */
    void checkHealth() throws JMSException {
        if (!isClosed && !scope.options().flag(Option.LAZY_CONNECT)) {
            scope.shared().reachability().requirePromptly();
        }
    }

    /** Fails if the connection is lost for good, because pooled-jms validates a connection with this call. */
    @Override
    public ExceptionListener getExceptionListener() throws JMSException {
        requireOpen();
        scope.requireIntact();
        return exceptionListener;
    }

    /** Leaves the client id open, because pools set their own listener before they hand out a connection. */
    @Override
    public void setExceptionListener(ExceptionListener listener) throws JMSException {
        synchronized (lock) {
            requireOpen();
            listenerLoader = listener == null ? null : Thread.currentThread().getContextClassLoader();
            exceptionListener = listener;
            scope.shared().reachability().watch(reporter);
        }
    }

    private void report(JMSException failure) {
        reports.execute(() -> {
            ExceptionListener listener = exceptionListener;
            if (listener == null) {
                LOG.log(
                        Level.WARNING,
                        "A connection without an ExceptionListener has a problem: {0}",
                        failure.getMessage());
            } else if (!isClosed) {
                Thread.currentThread().setContextClassLoader(listenerLoader);
                listener.onException(failure);
            }
        });
    }

    @Override
    public void start() throws JMSException {
        synchronized (lock) {
            use();
            if (!isStarted && !isClosing) {
                setStarted(true);
            }
        }
    }

    @Override
    public void stop() throws JMSException {
        requireOutsideListener("stop");
        synchronized (lock) {
            use();
            setStarted(false);
        }
        sessions.forEach(session -> session.consumers().awaitListener());
        sessions.forEach(session -> session.consumers().releasePrefetched());
    }

    private void setStarted(boolean started) {
        isStarted = started;
        sessions.forEach(session -> session.consumers().setStarted(started));
    }

    @Override
    public void close() throws JMSException {
        requireOutsideListener("close");
        for (MqSession session : sessions) {
            session.sender().requireOutsideCallback("close its own connection");
        }
        synchronized (lock) {
            isClosing = true;
            setStarted(false);
        }
        // Running listeners may use any session, so none is closed before all listeners have returned.
        sessions.forEach(session -> session.consumers().awaitListener());
        do {
            for (MqSession session : sessions) {
                session.close();
            }
        } while (!tryFinishClose());
    }

    /** Returns false if another thread has created a session meanwhile. */
    private boolean tryFinishClose() {
        synchronized (lock) {
            if (!isClosed && sessions.isEmpty()) {
                isClosed = true;
                reports.shutdown();
                scope.shared().reachability().unwatch(reporter);
                scope.close();
            }
            return isClosed;
        }
    }

    private void requireOutsideListener(String action) throws JMSException {
        if (Consumers.isListenerOf(scope)) {
            throw new IllegalStateException(
                    "a MessageListener must not " + action + " its own connection; use another thread");
        }
    }

    private void use() throws JMSException {
        requireOpen();
        isUsed = true;
    }

    private void requireOpen() throws JMSException {
        if (isClosed) {
            throw JmsErrors.closed("connection");
        }
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Destination destination, String selector, ServerSessionPool pool, int messagesMax) throws JMSException {
        throw noConnectionConsumer(domain);
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Queue queue, String selector, ServerSessionPool pool, int messagesMax) throws JMSException {
        throw noConnectionConsumer(domain);
    }

    @Override
    public ConnectionConsumer createConnectionConsumer(
            Topic topic, String selector, ServerSessionPool pool, int messagesMax) throws JMSException {
        throw noConnectionConsumer(domain);
    }

    @Override
    public ConnectionConsumer createSharedConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int messagesMax) throws JMSException {
        throw noConnectionConsumer(Domain.TOPICS);
    }

    @Override
    public ConnectionConsumer createDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int messagesMax) throws JMSException {
        throw noConnectionConsumer(Domain.TOPICS);
    }

    @Override
    public ConnectionConsumer createSharedDurableConnectionConsumer(
            Topic topic, String name, String selector, ServerSessionPool pool, int messagesMax) throws JMSException {
        throw noConnectionConsumer(Domain.TOPICS);
    }

    private JMSException noConnectionConsumer(Domain needed) throws JMSException {
        requireOpen();
        domain.require(needed);
        return new JMSException(
                "mq has no ConnectionConsumer, which is optional; use a MessageListener or mq's resource adapter");
    }
}
