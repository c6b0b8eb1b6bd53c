package io.mq.jms;

import io.mq.jms.internal.jndi.BeanProperties;
import java.util.Collections;
import java.util.Hashtable;
import java.util.Set;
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
    private static final Set<String> CONTAINER_ATTRIBUTES = Set.of("factory", "auth", "scope", "singleton", "description");

    /** Returns a reference with all the options of a connection factory, including its password. */
    static Reference referenceTo(Object bean) throws NamingException {
        Reference reference = new Reference(bean.getClass().getName(), MqObjectFactory.class.getName(), null);
        BeanProperties.read(bean).forEach((name, value) -> reference.add(new StringRefAddr(name, value)));
        return reference;
    }

    /** Returns null, as JNDI requires, for anything but a reference to one of mq's types or its JMS interface. */
    @Override
    public Object getObjectInstance(Object object, Name name, Context context, Hashtable<?, ?> environment)
            throws NamingException {
        if (!(object instanceof Reference reference)) {
            return null;
        }
        Object bean = create(reference.getClassName());
        if (bean == null) {
            return null;
        }
        for (RefAddr address : Collections.list(reference.getAll())) {
            if (address.getContent() != null && !CONTAINER_ATTRIBUTES.contains(address.getType())) {
                BeanProperties.set(bean, address.getType(), address.getContent().toString());
            }
        }
        return bean;
    }

    /** The list is fixed so that a reference from a remote directory cannot instantiate arbitrary classes. */
    private static Object create(String className) {
        return switch (className) {
            case "io.mq.jms.MqQueue", "jakarta.jms.Queue" -> new MqQueue();
            case "io.mq.jms.MqTopic", "jakarta.jms.Topic" -> new MqTopic();
            default -> null;
        };
    }
}
