package io.mq.ra.outbound;

import io.mq.ra.connection.ConnectionProperties;
import io.mq.ra.connection.ConnectionSettings;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionManager;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.ManagedConnectionFactory;
import jakarta.resource.spi.ResourceAdapter;
import jakarta.resource.spi.ResourceAdapterAssociation;
import jakarta.resource.spi.security.PasswordCredential;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.security.auth.Subject;

/** The configuration of a pool, and the factory of its physical connections. */
public class MqManagedConnectionFactory extends ConnectionProperties
        implements ManagedConnectionFactory, ResourceAdapterAssociation {
    private static final long serialVersionUID = 1;

    private ResourceAdapter adapter;
    private transient PrintWriter logWriter;

    ConnectionSettings settings() {
        return applyTo(settingsOf(adapter));
    }

    /** The application's credentials come first, because Payara passes the pool's user as the subject even then. */
    private ConnectionSettings settings(Subject subject, ConnectionRequestInfo request) {
        ConnectionSettings settings = settings();
        if (subject != null) {
            for (PasswordCredential credential : subject.getPrivateCredentials(PasswordCredential.class)) {
                settings = settings.withUser(credential.getUserName(), new String(credential.getPassword()));
            }
        }
        return request instanceof Credentials given ? settings.withUser(given.user(), given.password()) : settings;
    }

    @Override
    public Object createConnectionFactory(ConnectionManager pool) {
        return new PooledConnectionFactory(this, pool);
    }

    @Override
    public Object createConnectionFactory() throws ResourceException {
        throw new jakarta.resource.NotSupportedException(
                "the adapter needs an application server; elsewhere, use io.mq.jms.MqConnectionFactory");
    }

    /** @param request null if the container itself wants the connection, for recovery or a ping */
    @Override
    public ManagedConnection createManagedConnection(Subject subject, ConnectionRequestInfo request)
            throws ResourceException {
        return MqManagedConnection.open(settings(subject, request), request == null);
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface has the raw type.
    public ManagedConnection matchManagedConnections(Set candidates, Subject subject, ConnectionRequestInfo request) {
        ConnectionSettings wanted = settings(subject, request);
        for (Object candidate : candidates) {
            if (candidate instanceof MqManagedConnection connection
                    && connection.serves(wanted)
                    && connection.physical().isReusable()) {
                return connection;
            }
        }
        return null;
    }

    @Override
    public ResourceAdapter getResourceAdapter() {
        return adapter;
    }

    @Override
    public void setResourceAdapter(ResourceAdapter adapter) {
        this.adapter = adapter;
    }

    @Override
    public PrintWriter getLogWriter() {
        return logWriter;
    }

    @Override
    public void setLogWriter(PrintWriter logWriter) {
        this.logWriter = logWriter;
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof MqManagedConnectionFactory that && properties().equals(that.properties());
    }

    @Override
    public final int hashCode() {
        return properties().hashCode();
    }

    private List<String> properties() {
        return Arrays.asList(getUrl(), getUserName(), getPassword(), getClientId());
    }
}
