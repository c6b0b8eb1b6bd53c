package io.mq.ra.inbound;

import io.mq.ra.connection.ConnectionProperties;
import io.mq.ra.connection.ConnectionSettings;
import io.mq.ra.outbound.PooledConnectionFactory;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.ResourceAdapter;

/** The activation properties of a message-driven bean. Those beyond the standard have the names that Artemis uses. */
public final class MqActivationSpec extends ConnectionProperties implements ActivationSpec {
    private static final long serialVersionUID = 1;

    /** As in Artemis, and within Payara's default pool of 32 beans. */
    private static final int SESSIONS_DEFAULT = 15;

    /** Each session has a thread. */
    private static final int SESSIONS_MAX = 1000;

    private transient ResourceAdapter adapter;
    private String destinationLookup;
    private String destination;
    private String destinationType;
    private String connectionFactoryLookup;
    private String messageSelector;
    private String acknowledgeMode;
    private String subscriptionDurability;
    private String subscriptionName;
    private Integer maxSession = SESSIONS_DEFAULT;
    private Boolean shareSubscriptions = false;
    private Boolean useJndi = true;

    @Override
    public void validate() throws InvalidPropertyException {
        require(
                "destinationType",
                destinationType,
                "((jakarta|javax)\\.jms\\.)?(Queue|Topic)",
                "jakarta.jms.Queue or jakarta.jms.Topic");
        require(
                "acknowledgeMode",
                acknowledgeMode,
                "(Auto|Dups.ok).acknowledge",
                "Auto-acknowledge or Dups-ok-acknowledge");
        require("subscriptionDurability", subscriptionDurability, "(Non)?Durable", "Durable or NonDurable");
        if (maxSession < 1 || maxSession > SESSIONS_MAX) {
            throw new InvalidPropertyException(
                    "maxSession is %d, expected 1 to %d".formatted(maxSession, SESSIONS_MAX));
        }
    }

    private static void require(String property, String value, String pattern, String expected)
            throws InvalidPropertyException {
        if (value != null && !value.matches("(?i)" + pattern)) {
            throw new InvalidPropertyException("%s is '%s', expected %s".formatted(property, value, expected));
        }
    }

    /** Returns the bean's own settings, on top of those of its connection factory or else of the adapter. */
    public ConnectionSettings settings() throws InvalidPropertyException {
        return applyTo(
                connectionFactoryLookup == null
                        ? settingsOf(adapter)
                        : Jndi.lookUp("connectionFactoryLookup", connectionFactoryLookup, PooledConnectionFactory.class)
                                .settings());
    }

    boolean isTopic() {
        return destinationType != null && destinationType.matches("(?i).*Topic");
    }

    boolean isDurable() {
        return "Durable".equalsIgnoreCase(subscriptionDurability);
    }

    @Override
    public ResourceAdapter getResourceAdapter() {
        return adapter;
    }

    @Override
    public void setResourceAdapter(ResourceAdapter adapter) {
        this.adapter = adapter;
    }

    public String getUser() {
        return getUserName();
    }

    public void setUser(String user) {
        setUserName(user);
    }

    public String getDestinationLookup() {
        return destinationLookup;
    }

    public void setDestinationLookup(String destinationLookup) {
        this.destinationLookup = destinationLookup;
    }

    public String getDestination() {
        return destination;
    }

    public void setDestination(String destination) {
        this.destination = destination;
    }

    public String getDestinationType() {
        return destinationType;
    }

    public void setDestinationType(String destinationType) {
        this.destinationType = destinationType;
    }

    public String getConnectionFactoryLookup() {
        return connectionFactoryLookup;
    }

    public void setConnectionFactoryLookup(String connectionFactoryLookup) {
        this.connectionFactoryLookup = connectionFactoryLookup;
    }

    public String getMessageSelector() {
        return messageSelector;
    }

    public void setMessageSelector(String messageSelector) {
        this.messageSelector = messageSelector;
    }

    public String getAcknowledgeMode() {
        return acknowledgeMode;
    }

    public void setAcknowledgeMode(String acknowledgeMode) {
        this.acknowledgeMode = acknowledgeMode;
    }

    public String getSubscriptionDurability() {
        return subscriptionDurability;
    }

    public void setSubscriptionDurability(String subscriptionDurability) {
        this.subscriptionDurability = subscriptionDurability;
    }

    public String getSubscriptionName() {
        return subscriptionName;
    }

    public void setSubscriptionName(String subscriptionName) {
        this.subscriptionName = subscriptionName;
    }

    public Integer getMaxSession() {
        return maxSession;
    }

    public void setMaxSession(Integer maxSession) {
        this.maxSession = maxSession;
    }

    public Integer getMaxSessions() {
        return maxSession;
    }

    /** ActiveMQ Classic's name. Payara only warns of an unknown property, so a bean would lose its strict order. */
    public void setMaxSessions(Integer maxSessions) {
        setMaxSession(maxSessions);
    }

    public Boolean getShareSubscriptions() {
        return shareSubscriptions;
    }

    public void setShareSubscriptions(Boolean shareSubscriptions) {
        this.shareSubscriptions = shareSubscriptions;
    }

    public Boolean getUseJndi() {
        return useJndi;
    }

    public void setUseJndi(Boolean useJndi) {
        this.useJndi = useJndi;
    }
}
