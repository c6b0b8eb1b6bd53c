package io.mq.ra.connection;

import jakarta.resource.spi.ResourceAdapter;
import java.io.Serializable;

/** The JavaBean properties that the adapter, a pool and a bean have in common. One that is not set is inherited. */
public abstract class ConnectionProperties implements Serializable {
    private static final long serialVersionUID = 1;

    private String url;
    private String userName;
    private String password;
    private String clientId;

    /** Returns the settings that pools and beans inherit from an adapter, which may be null. */
    protected static ConnectionSettings settingsOf(ResourceAdapter adapter) {
        ConnectionSettings defaults = ConnectionSettings.defaults();
        return adapter instanceof ConnectionProperties properties ? properties.applyTo(defaults) : defaults;
    }

    public final ConnectionSettings applyTo(ConnectionSettings inherited) {
        return inherited.withUrl(url).withUser(userName, password).with(ConnectionSettings.CLIENT_ID, clientId);
    }

    public String getUrl() {
        return url;
    }

    /**
     * Sets the servers and options, as {@code host:port[,host:port...][?name=value&...]}.
     *
     * @throws IllegalArgumentException if an address or option is not valid
     */
    public void setUrl(String url) {
        ConnectionSettings unusedAfterValidation = ConnectionSettings.defaults().withUrl(url);
        this.url = url;
    }

    public String getUserName() {
        return userName;
    }

    public void setUserName(String userName) {
        this.userName = userName;
    }

    public String getPassword() {
        return password;
    }

    public void setPassword(String password) {
        this.password = password;
    }

    public String getClientId() {
        return clientId;
    }

    public void setClientId(String clientId) {
        this.clientId = clientId;
    }
}
