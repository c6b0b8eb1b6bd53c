package io.mq.ra.connection;

import io.mq.jms.internal.spi.ProviderSession;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.transaction.xa.XAResource;

/**
 * A session of the provider, and its connection. Sessions with equal settings that include a client id share a
 * connection, because the broker gives a client id to only one connection.
 */
public final class PhysicalSession implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(PhysicalSession.class.getName());

    /** Has an entry for each client id and user in the server's configuration. */
    private static final Map<ConnectionSettings, CountedConnection> SHARED = new ConcurrentHashMap<>();

    private final CountedConnection counted;
    private final XAConnection connection;
    private final Session session;
    private final AtomicBoolean closed = new AtomicBoolean();

    private PhysicalSession(CountedConnection counted, XAConnection connection, Session session) {
        this.counted = counted;
        this.connection = connection;
        this.session = session;
    }

    /** Opens an XA session, or else one with {@code CLIENT_ACKNOWLEDGE}. */
    public static PhysicalSession open(ConnectionSettings settings, boolean isXa) throws JMSException {
        CountedConnection counted = settings.hasClientId()
                ? SHARED.computeIfAbsent(settings, CountedConnection::new)
                : new CountedConnection(settings);
        XAConnection connection = counted.acquire();
        try {
            Session session =
                    isXa ? connection.createXASession() : connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            return new PhysicalSession(counted, connection, session);
        } catch (JMSException | RuntimeException e) {
            // The connection is broken for good, and idle sessions in a pool may hold it for a long time.
            SHARED.remove(settings, counted);
            counted.release();
            if (e instanceof JMSException failure && "CONNECTION_LOST".equals(failure.getErrorCode())) {
                return open(settings, isXa);
            }
            throw e;
        }
    }

    public Connection connection() {
        return connection;
    }

    public Session session() {
        return session;
    }

    public boolean isReusable() {
        return ((ProviderSession) session).isReusable();
    }

    public XAResource xaResource() {
        return ((XASession) session).getXAResource();
    }

    /** Stops the delivery of messages, unless other sessions depend on it. */
    public void stop() throws JMSException {
        if (!counted.settings.hasClientId()) {
            connection.stop();
        }
    }

    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            try {
                session.close();
            } finally {
                counted.release();
            }
        } catch (JMSException e) {
            LOG.log(Level.FINE, "a session did not close cleanly; the broker will redeliver its messages", e);
        }
    }

    private static final class CountedConnection {
        private final ConnectionSettings settings;
        private XAConnection connection;
        private int users;

        CountedConnection(ConnectionSettings settings) {
            this.settings = settings;
        }

        synchronized XAConnection acquire() throws JMSException {
            if (users == 0) {
                connection = settings.connect();
            }
            users++;
            return connection;
        }

        synchronized void release() throws JMSException {
            if (--users == 0) {
                XAConnection last = connection;
                connection = null;
                last.close();
            }
        }
    }
}
