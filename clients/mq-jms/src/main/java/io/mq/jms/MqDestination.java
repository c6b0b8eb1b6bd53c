package io.mq.jms;

import io.mq.batch.NameEscapes;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.io.Serializable;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.StringRefAddr;

/**
 * A queue or topic, identified by its name. Creating one does not contact the broker.
 *
 * <p>Destinations are JavaBeans, so that a container can configure them. Do not rename one that is in use.
 */
public abstract class MqDestination implements Destination, Referenceable, Serializable {

    private static final long serialVersionUID = 1;
    private static final String TEMPORARY_PREFIX = "tmp.";

    /** The broker's limit of 249, less the suffix of the dead-letter topic. */
    private static final int CHARS_MAX = 245;

    /** Syntax that has a meaning for Artemis or ActiveMQ. Taking it literally would silently misroute messages. */
    private static final Pattern UNSUPPORTED = Pattern.compile("[*,?]|::|(^|[./])[#>]($|[./])");

    private String name;

    /** Cached because every send needs it. Threads that race compute the same value. */
    private transient String brokerName;

    MqDestination(String name) {
        this.name = name;
    }

    /**
     * Returns the destination itself if it is mq's, and otherwise a queue or topic of the same name.
     *
     * @throws InvalidDestinationException if it is null, or neither a queue nor a topic
     */
    public static MqDestination from(Destination destination) throws JMSException {
        return switch (destination) {
            case MqDestination own -> own;
            case Queue queue -> new MqQueue(queue.getQueueName());
            case Topic topic -> new MqTopic(topic.getTopicName());
            case null, default ->
                throw new InvalidDestinationException(
                        "the destination is " + destination + ", expected a Queue or a Topic");
        };
    }

    public String getName() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
        this.brokerName = null;
    }

    /** Returns whether the name is that of a temporary destination. Such names start with {@code tmp.}. */
    public boolean isTemporary() {
        return name != null && plainName().startsWith(TEMPORARY_PREFIX);
    }

    /**
     * Returns the name of the mq topic that stores the messages. Each UTF-8 byte that the broker does not allow becomes
     * an underscore and two hexadecimal digits, so {@code jms/orders} is stored in {@code jms_2Forders}.
     *
     * @throws InvalidDestinationException if the name is missing, is too long, or uses another broker's special syntax
     */
    public String brokerName() throws InvalidDestinationException {
        String mapped = brokerName;
        if (mapped == null) {
            mapped = mapName();
            brokerName = mapped;
        }
        return mapped;
    }

    private String mapName() throws InvalidDestinationException {
        String plain = name == null ? "" : plainName();
        if (plain.isEmpty() || plain.equals(".") || plain.equals("..")) {
            throw invalid("give it a name, such as 'orders'");
        }
        if (UNSUPPORTED.matcher(plain).find()) {
            throw invalid("mq supports no wildcards (* # >), lists (,), options (?) or qualified names (::); "
                    + "name a single queue or topic");
        }
        if (plain.startsWith("queue://") || plain.startsWith("topic://")) {
            throw invalid("its prefix contradicts its type; remove the prefix or use " + scheme());
        }
        String escaped = NameEscapes.ofDestination(plain);
        if (escaped.length() > CHARS_MAX) {
            throw invalid("it has %d characters after escaping; use at most %d".formatted(escaped.length(), CHARS_MAX));
        }
        return escaped;
    }

    private InvalidDestinationException invalid(String advice) {
        return new InvalidDestinationException("the destination '" + name + "' is not valid: " + advice);
    }

    private String scheme() {
        return this instanceof Queue ? "queue://" : "topic://";
    }

    private String plainName() {
        return name != null && name.startsWith(scheme()) ? name.substring(scheme().length()) : name;
    }

    @Override
    public Reference getReference() {
        Class<?> type = this instanceof Queue ? MqQueue.class : MqTopic.class;
        return new Reference(type.getName(), new StringRefAddr("address", name), MqObjectFactory.class.getName(), null);
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof MqDestination that
                && scheme().equals(that.scheme())
                && Objects.equals(plainName(), that.plainName());
    }

    @Override
    public final int hashCode() {
        return 31 * scheme().hashCode() + Objects.hashCode(plainName());
    }

    /** Returns {@code queue://NAME} or {@code topic://NAME}, as in the header {@code JMSReplyTo}. */
    @Override
    public final String toString() {
        return scheme() + plainName();
    }
}
