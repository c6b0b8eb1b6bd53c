package io.mq.jms;

import jakarta.jms.XAConnectionFactory;
import java.util.Collections;
import java.util.Hashtable;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.naming.ConfigurationException;
import javax.naming.Context;
import javax.naming.Name;
import javax.naming.NamingException;
import javax.naming.RefAddr;
import javax.naming.Reference;
import javax.naming.StringRefAddr;
import javax.naming.spi.ObjectFactory;

/** Creates mq's connection factories and destinations from JNDI references, such as Tomcat's {@code <Resource>}. */
public final class MqObjectFactory implements ObjectFactory {

    /** Attributes that Tomcat adds to a reference for its own use. */
    private static final Set<String> CONTAINER_ATTRIBUTES =
            Set.of("factory", "auth", "scope", "singleton", "description");

    /** Returns a reference with all the options of a connection factory, including its password. */
    static Reference referenceTo(ConnectionOptions factory) {
        Class<?> type =
                factory instanceof XAConnectionFactory ? MqXAConnectionFactory.class : MqConnectionFactory.class;
        Reference reference = new Reference(type.getName(), MqObjectFactory.class.getName(), null);
        reference.add(new StringRefAddr("url", factory.getUrl()));
        factory.getOptions().forEach((name, value) -> reference.add(new StringRefAddr(name, value)));
        return reference;
    }

    /** Returns null, as JNDI requires, for anything but a reference to one of mq's types or its JMS interface. */
    @Override
    public Object getObjectInstance(Object object, Name name, Context context, Hashtable<?, ?> environment)
            throws NamingException {
        if (!(object instanceof Reference reference)) {
            return null;
        }
        // The list is fixed so that a reference from a remote directory cannot instantiate arbitrary classes.
        return switch (reference.getClassName()) {
            case "io.mq.jms.MqQueue", "jakarta.jms.Queue" -> new MqQueue(destinationName(reference));
            case "io.mq.jms.MqTopic", "jakarta.jms.Topic" -> new MqTopic(destinationName(reference));
            case "io.mq.jms.MqConnectionFactory", "jakarta.jms.ConnectionFactory" ->
                configure(new MqConnectionFactory(), reference);
            case "io.mq.jms.MqXAConnectionFactory", "jakarta.jms.XAConnectionFactory" ->
                configure(new MqXAConnectionFactory(), reference);
            default -> null;
        };
    }

    /** The attribute is not called {@code name}, because Tomcat uses that for the JNDI name. */
    private static String destinationName(Reference reference) throws NamingException {
        Map<String, String> attributes = attributes(reference);
        if (!attributes.keySet().equals(Set.of("address"))) {
            throw new ConfigurationException("a destination has the attributes " + attributes.keySet()
                    + ", expected only address, with its name");
        }
        return attributes.get("address");
    }

    private static MqConnectionFactory configure(MqConnectionFactory factory, Reference reference)
            throws NamingException {
        Map<String, String> attributes = attributes(reference);
        try {
            factory.setUrl(attributes.remove("url"));
            attributes.forEach(factory::setOption);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(e.getMessage());
        }
        return factory;
    }

    private static Map<String, String> attributes(Reference reference) {
        Map<String, String> attributes = new TreeMap<>();
        for (RefAddr address : Collections.list(reference.getAll())) {
            if (address.getContent() != null && !CONTAINER_ATTRIBUTES.contains(address.getType())) {
                attributes.put(address.getType(), address.getContent().toString());
            }
        }
        return attributes;
    }
}
