package io.mq.jms;

import io.mq.jms.internal.client.Option;
import io.mq.jms.internal.client.Options;
import java.io.Serializable;
import java.time.Clock;
import java.util.Map;
import java.util.TreeMap;
import javax.naming.Reference;
import javax.naming.Referenceable;

/**
 * The JavaBean properties of mq's connection factories. A change affects only connections that are created later. A
 * setter throws {@link IllegalArgumentException} for an invalid value, and null restores the default. Thread-safe.
 */
public abstract class ConnectionOptions implements Referenceable, Serializable {
    private static final long serialVersionUID = 1;

    private volatile Options options;

    ConnectionOptions(Options options) {
        this.options = options;
    }

    Options options() {
        return options;
    }

    private synchronized void set(Option option, String value) {
        options = options.with(option, value);
    }

    /** Returns the servers' addresses, without options. */
    public String getUrl() {
        return String.join(",", options.addresses());
    }

    /**
     * Sets the servers, and any options that the URL names. Default: {@code localhost:50051}.
     *
     * @param url {@code host:port[,host:port...][?name=value[&name=value...]]}, with percent-encoded values
     */
    public synchronized void setUrl(String url) {
        options = options.withUrl(url);
    }

    /** Sets a property by its name. An unknown name is refused. */
    public void setOption(String name, String value) {
        set(Option.named(name), value);
    }

    /** Returns a copy of the options that are set, including any password or token. */
    public Map<String, String> getOptions() {
        Map<String, String> named = new TreeMap<>();
        options.values().forEach((option, value) -> named.put(option.toString(), value));
        return named;
    }

    public String getUser() {
        return options.text(Option.USER);
    }

    /** Sets the user for connections that are created without credentials. */
    public void setUser(String user) {
        set(Option.USER, user);
    }

    public String getPassword() {
        return options.text(Option.PASSWORD);
    }

    /** Sets the password of that user. */
    public void setPassword(String password) {
        set(Option.PASSWORD, password);
    }

    public String getToken() {
        return options.text(Option.TOKEN);
    }

    /** Sets a bearer token, which is used if no user is given. */
    public void setToken(String token) {
        set(Option.TOKEN, token);
    }

    public String getTokenFile() {
        return options.text(Option.TOKEN_FILE);
    }

    /**
     * Sets a file with a bearer token, which is used if no user or token is given. The file is read for each request, so
     * another program can replace a token before it expires.
     */
    public void setTokenFile(String file) {
        set(Option.TOKEN_FILE, file);
    }

    public boolean isTls() {
        return options.flag(Option.TLS);
    }

    /** Sets whether connections use TLS. Setting a CA or certificate file also enables it. Default: false. */
    public void setTls(boolean tls) {
        set(Option.TLS, String.valueOf(tls));
    }

    public String getCaFile() {
        return options.text(Option.CA_FILE);
    }

    /** Sets a PEM file of the CA certificates to trust instead of Java's defaults. */
    public void setCaFile(String caFile) {
        set(Option.CA_FILE, caFile);
    }

    public String getCertificateFile() {
        return options.text(Option.CERTIFICATE_FILE);
    }

    /** Sets a PEM file with the client's certificate chain. */
    public void setCertificateFile(String certificateFile) {
        set(Option.CERTIFICATE_FILE, certificateFile);
    }

    public String getKeyFile() {
        return options.text(Option.KEY_FILE);
    }

    /** Sets a PEM file with the client's unencrypted PKCS#8 key. */
    public void setKeyFile(String keyFile) {
        set(Option.KEY_FILE, keyFile);
    }

    public boolean isAllowPlainTextSignIn() {
        return options.flag(Option.ALLOW_PLAIN_TEXT_SIGN_IN);
    }

    /** Sets whether credentials may be sent to other machines without TLS. Default: false. */
    public void setAllowPlainTextSignIn(boolean allowPlainTextSignIn) {
        set(Option.ALLOW_PLAIN_TEXT_SIGN_IN, String.valueOf(allowPlainTextSignIn));
    }

    public String getClientId() {
        return options.text(Option.CLIENT_ID);
    }

    /** Sets the client id of connections. Only one connection at a time can use it. */
    public void setClientId(String clientId) {
        set(Option.CLIENT_ID, clientId);
    }

    public int getPrefetch() {
        return options.number(Option.PREFETCH);
    }

    /**
     * Sets how many messages a consumer may buffer, or 0 to fetch each one on demand. Unless this is set, the limit is
     * 100, and grows to 2,000 while a consumer is fast.
     */
    public void setPrefetch(int prefetch) {
        set(Option.PREFETCH, String.valueOf(prefetch));
    }

    public boolean isBlockOnAcknowledge() {
        return options.flag(Option.BLOCK_ON_ACKNOWLEDGE);
    }

    /**
     * Sets whether {@code AUTO_ACKNOWLEDGE} and {@code CLIENT_ACKNOWLEDGE} sessions wait until each acknowledgement is
     * durable. If not, they are much faster, but a crash can repeat 1,000 acknowledged messages. Default: true.
     */
    public void setBlockOnAcknowledge(boolean blockOnAcknowledge) {
        set(Option.BLOCK_ON_ACKNOWLEDGE, String.valueOf(blockOnAcknowledge));
    }

    public int getRedeliveryDelayMillis() {
        return options.number(Option.REDELIVERY_DELAY_MILLIS);
    }

    /** Sets how long a message waits after a rollback or recovery. Default: 0. */
    public void setRedeliveryDelayMillis(int millis) {
        set(Option.REDELIVERY_DELAY_MILLIS, String.valueOf(millis));
    }

    public int getTransactionBytesMax() {
        return options.number(Option.TRANSACTION_BYTES_MAX);
    }

    /** Sets the size limit of a transaction, which should be the broker's limit for a message. Default: 8 MiB. */
    public void setTransactionBytesMax(int bytes) {
        set(Option.TRANSACTION_BYTES_MAX, String.valueOf(bytes));
    }

    public boolean isAutoCreate() {
        return options.flag(Option.AUTO_CREATE);
    }

    /** Sets whether a queue or topic is created on first use. Default: true. */
    public void setAutoCreate(boolean autoCreate) {
        set(Option.AUTO_CREATE, String.valueOf(autoCreate));
    }

    public int getMaxAttempts() {
        return options.number(Option.MAX_ATTEMPTS);
    }

    /** Sets the delivery attempts per message, for queues and subscriptions that this factory creates. Default: 10. */
    public void setMaxAttempts(int maxAttempts) {
        set(Option.MAX_ATTEMPTS, String.valueOf(maxAttempts));
    }

    public String getAllowedClasses() {
        return options.text(Option.ALLOWED_CLASSES);
    }

    /** Sets the comma-separated classes and packages that an {@code ObjectMessage} may deserialize. */
    public void setAllowedClasses(String allowedClasses) {
        set(Option.ALLOWED_CLASSES, allowedClasses);
    }

    public boolean isLazyConnect() {
        return options.flag(Option.LAZY_CONNECT);
    }

    /** Sets whether a connection is created without checking the server and the credentials. Default: false. */
    public void setLazyConnect(boolean lazyConnect) {
        set(Option.LAZY_CONNECT, String.valueOf(lazyConnect));
    }

    public int getRequestTimeoutMillis() {
        return options.number(Option.REQUEST_TIMEOUT_MILLIS);
    }

    /** Sets the timeout for connecting, and for requests such as creating a consumer. Sends, acknowledgements and commits are retried for about three times as long. Default: 10,000. */
    public void setRequestTimeoutMillis(int requestTimeoutMillis) {
        set(Option.REQUEST_TIMEOUT_MILLIS, String.valueOf(requestTimeoutMillis));
    }

    public int getIdleTimeoutMillis() {
        return options.number(Option.IDLE_TIMEOUT_MILLIS);
    }

    /** Sets how long sockets and threads are kept for reuse after the last connection closes. Default: 10,000. */
    public void setIdleTimeoutMillis(int idleTimeoutMillis) {
        set(Option.IDLE_TIMEOUT_MILLIS, String.valueOf(idleTimeoutMillis));
    }

    public Clock getClock() {
        return options.clock();
    }

    /**
     * Sets the clock for the timestamps, delivery times and expiration of messages. A test that advances an embedded
     * broker passes that broker's clock. A JNDI reference omits the clock, and serialization needs a serializable one.
     * Default: the system clock.
     */
    public synchronized void setClock(Clock clock) {
        options = new Options(options.addresses(), options.values(), clock);
    }

    @Override
    public Reference getReference() {
        return MqObjectFactory.referenceTo(this);
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + "[" + options + "]";
    }
}
