package io.mq.ra.connection;

import io.mq.jms.MqXAConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.util.Map;
import java.util.function.Consumer;

/** The servers and options of a connection. In the {@code with} methods, a null or empty value changes nothing. */
public record ConnectionSettings(String addresses, Map<String, String> options) {
    static final String CLIENT_ID = "clientId";

    /** The system property with the default URL. {@code mq server} sets it to the node's own address. */
    private static final String URL_PROPERTY = "io.mq.ra.url";

    private static final ConnectionSettings BUILT_IN = new ConnectionSettings(
            new MqXAConnectionFactory().getUrl(),
            Map.of(
                    // No thread may outlive the adapter's last connection.
                    "idleTimeoutMillis", "0",
                    // Messages must not wait behind a slow bean while its siblings are idle.
                    "prefetch", "0"));

    public ConnectionSettings {
        options = Map.copyOf(options);
    }

    public static ConnectionSettings defaults() {
        return BUILT_IN.withUrl(System.getProperty(URL_PROPERTY));
    }

    ConnectionSettings withUrl(String url) {
        return changeIfSet(url, factory -> factory.setUrl(url));
    }

    public ConnectionSettings withUser(String user, String password) {
        return changeIfSet(user, factory -> {
            factory.setUser(user);
            factory.setPassword(password);
        });
    }

    ConnectionSettings with(String option, String value) {
        return changeIfSet(value, factory -> factory.setOption(option, value));
    }

    /** Returns settings that open without a broker, and do not compete with applications for a client id. */
    public ConnectionSettings forRecovery() {
        return change(factory -> {
            factory.setLazyConnect(true);
            factory.setClientId(null);
        });
    }

    public String user() {
        return options.getOrDefault("user", "");
    }

    boolean hasClientId() {
        return options.containsKey(CLIENT_ID);
    }

    private ConnectionSettings changeIfSet(String value, Consumer<MqXAConnectionFactory> change) {
        return value == null || value.isEmpty() ? this : change(change);
    }

    private ConnectionSettings change(Consumer<MqXAConnectionFactory> change) {
        MqXAConnectionFactory factory = factory();
        change.accept(factory);
        return new ConnectionSettings(factory.getUrl(), factory.getOptions());
    }

    private MqXAConnectionFactory factory() {
        MqXAConnectionFactory factory = new MqXAConnectionFactory(addresses);
        options.forEach(factory::setOption);
        return factory;
    }

    XAConnection connect() throws JMSException {
        // The client's threads inherit this class loader, and may outlive the calling application.
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(ConnectionSettings.class.getClassLoader());
        try {
            return factory().createXAConnection();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    /** Leaves out the options, which may be secret. */
    @Override
    public String toString() {
        return addresses;
    }
}
