package io.mq.ra.outbound;

import io.mq.jms.internal.context.Unchecked;
import io.mq.ra.connection.ConnectionSettings;
import io.mq.ra.connection.PhysicalSession;
import io.mq.ra.connection.RecoveryXaResource;
import io.mq.ra.connection.SessionXaResource;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.CommException;
import jakarta.resource.spi.ConnectionEvent;
import jakarta.resource.spi.ConnectionEventListener;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.ManagedConnectionMetaData;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.security.auth.Subject;
import javax.transaction.xa.XAResource;

/**
 * A pooled XA session. Within a transaction, the container may give out several handles to it. It sends no error
 * events, because the container would destroy it in the middle of a transaction. If it breaks, it matches no more
 * requests, and its cleanup fails.
 */
final class MqManagedConnection implements ManagedConnection, ManagedConnectionMetaData {
    private static final Logger LOG = Logger.getLogger(MqManagedConnection.class.getName());

    private final ConnectionSettings settings;
    private final PhysicalSession physical;
    private final boolean isForContainer;
    private final XAResource xaResource;
    private final LocalTransaction localTransaction;
    private final List<ConnectionEventListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<ConnectionHandle> handles = ConcurrentHashMap.newKeySet();

    /** Deleted on the return to the pool, because a transaction may need them after their handle has closed. */
    private final Set<Destination> temporaries = ConcurrentHashMap.newKeySet();

    private PrintWriter logWriter;

    private MqManagedConnection(ConnectionSettings settings, PhysicalSession physical, boolean isForContainer) {
        this.settings = settings;
        this.physical = physical;
        this.isForContainer = isForContainer;
        this.xaResource = isForContainer ? new RecoveryXaResource(settings) : new SessionXaResource(physical);
        this.localTransaction = new OnePhaseTransaction(xaResource);
    }

    /** @param isForContainer opens even if the broker is down, because recovery skips a pool that fails here */
    static MqManagedConnection open(ConnectionSettings settings, boolean isForContainer) throws ResourceException {
        return new MqManagedConnection(
                settings, connect(isForContainer ? settings.forRecovery() : settings), isForContainer);
    }

    private static PhysicalSession connect(ConnectionSettings settings) throws ResourceException {
        try {
            return PhysicalSession.open(settings, true);
        } catch (JMSSecurityException e) {
            throw new jakarta.resource.spi.SecurityException(e.getMessage(), e);
        } catch (JMSException e) {
            throw new CommException(e.getMessage(), e);
        }
    }

    boolean serves(ConnectionSettings wanted) {
        return !isForContainer && settings.equals(wanted);
    }

    PhysicalSession physical() {
        return physical;
    }

    void addTemporary(Destination temporary) {
        temporaries.add(temporary);
    }

    void handleClosed(ConnectionHandle handle) {
        handles.remove(handle);
        ConnectionEvent event = new ConnectionEvent(this, ConnectionEvent.CONNECTION_CLOSED);
        event.setConnectionHandle(handle);
        listeners.forEach(listener -> listener.connectionClosed(event));
    }

    @Override
    public Object getConnection(Subject subject, ConnectionRequestInfo request) throws ResourceException {
        if (isForContainer) {
            // This is a ping, which has to reach the broker.
            connect(settings).close();
        } else if (request instanceof Credentials given && !serves(settings.withUser(given.user(), given.password()))) {
            throw new jakarta.resource.spi.SecurityException(
                    "the pool has chosen another user's connection; set match-connections=true for the pool");
        }
        ConnectionHandle handle = new ConnectionHandle(this);
        handles.add(handle);
        return handle;
    }

    @Override
    public void associateConnection(Object connection) throws ResourceException {
        if (!(connection instanceof ConnectionHandle handle)) {
            throw new ResourceException("expected a connection of mq's adapter, found " + connection);
        }
        handle.moveTo(this).handles.remove(handle);
        handles.add(handle);
    }

    @Override
    public void cleanup() throws ResourceException {
        try {
            for (ConnectionHandle handle : handles) {
                handle.invalidate();
            }
            handles.clear();
            temporaries.forEach(MqManagedConnection::delete);
            temporaries.clear();
            physical.stop();
        } catch (JMSException e) {
            throw new ResourceException(e.getMessage(), e);
        }
        if (!physical.isReusable()) {
            // This makes the container destroy the connection.
            throw new ResourceException(
                    "the broker has dropped the connection, or its transaction timed out; the pool replaces it");
        }
    }

    private static void delete(Destination temporary) {
        try {
            if (temporary instanceof TemporaryQueue queue) {
                queue.delete();
            } else {
                ((TemporaryTopic) temporary).delete();
            }
        } catch (JMSException e) {
            LOG.log(Level.FINE, temporary + " is already deleted, or will be deleted with its connection", e);
        }
    }

    @Override
    public void destroy() {
        physical.close();
    }

    @Override
    public XAResource getXAResource() {
        return xaResource;
    }

    @Override
    public LocalTransaction getLocalTransaction() {
        return localTransaction;
    }

    @Override
    public void addConnectionEventListener(ConnectionEventListener listener) {
        listeners.add(listener);
    }

    @Override
    public void removeConnectionEventListener(ConnectionEventListener listener) {
        listeners.remove(listener);
    }

    @Override
    public ManagedConnectionMetaData getMetaData() {
        return this;
    }

    @Override
    public String getEISProductName() {
        return "mq";
    }

    @Override
    public String getEISProductVersion() {
        return Unchecked.call(() -> physical.connection().getMetaData().getProviderVersion());
    }

    /** Returns 0, which means that the limit is unknown. */
    @Override
    public int getMaxConnections() {
        return 0;
    }

    @Override
    public String getUserName() {
        return settings.user();
    }

    @Override
    public PrintWriter getLogWriter() {
        return logWriter;
    }

    @Override
    public void setLogWriter(PrintWriter logWriter) {
        this.logWriter = logWriter;
    }
}
