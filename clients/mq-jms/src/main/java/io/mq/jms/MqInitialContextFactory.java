package io.mq.jms;

import io.mq.jms.internal.jndi.FactoryUrl;
import io.mq.jms.internal.jndi.ReadOnlyContext;
import jakarta.jms.InvalidDestinationException;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.Map;
import java.util.Objects;
import javax.naming.ConfigurationException;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;

/**
 * Provides connection factories and destinations to plain Java programs, from a {@code jndi.properties} like Artemis':
 *
 * <pre>
 * java.naming.factory.initial = io.mq.jms.MqInitialContextFactory
 * connectionFactory.ConnectionFactory = tcp://localhost:50051
 * queue.jms/orders = orders
 * topic.jms/prices = prices
 * </pre>
 *
 * <p>The context is local and read-only. Creating it checks the configuration, but does not contact the broker.
 */
public final class MqInitialContextFactory implements InitialContextFactory {

    private static final String DEFAULT_FACTORY_NAMES =
            "ConnectionFactory,QueueConnectionFactory,TopicConnectionFactory,XAConnectionFactory";

    @Override
    public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
        Map<String, Object> bindings = new HashMap<>();
        Map<String, MqDestination> byBrokerName = new HashMap<>();
        for (Map.Entry<?, ?> entry : environment.entrySet()) {
            String key = entry.getKey().toString();
            String name = key.substring(key.indexOf('.') + 1);
            String value = entry.getValue().toString().strip();
            try {
                if (key.equals(Context.PROVIDER_URL)) {
                    bindDefaultFactories(bindings, value, environment);
                } else if (key.startsWith("connectionFactory.")) {
                    bindings.put(name, factory(value, false, environment));
                } else if (key.startsWith("queue.")) {
                    bindings.put(name, checked(new MqQueue(value), byBrokerName));
                } else if (key.startsWith("topic.")) {
                    bindings.put(name, checked(new MqTopic(value), byBrokerName));
                }
            } catch (IllegalArgumentException | InvalidDestinationException e) {
                throw new ConfigurationException(key + ": " + e.getMessage());
            }
        }
        return new ReadOnlyContext(bindings, environment);
    }

    private static void bindDefaultFactories(Map<String, Object> bindings, String url, Map<?, ?> environment) {
        for (String item : Objects.toString(environment.get("connectionFactoryNames"), DEFAULT_FACTORY_NAMES)
                .split(",")) {
            String name = item.strip();
            bindings.putIfAbsent(name, factory(url, name.equals("XAConnectionFactory"), environment));
        }
    }

    private static MqConnectionFactory factory(String url, boolean xa, Map<?, ?> environment) {
        FactoryUrl parsed = FactoryUrl.parse(url);
        MqConnectionFactory factory = xa || parsed.xa() ? new MqXAConnectionFactory() : new MqConnectionFactory();
        Object password = environment.get(Context.SECURITY_CREDENTIALS);
        factory.setUser(Objects.toString(environment.get(Context.SECURITY_PRINCIPAL), null));
        factory.setPassword(password instanceof char[] chars ? new String(chars) : Objects.toString(password, null));
        factory.setUrl(parsed.url());
        return factory;
    }

    private static MqDestination checked(MqDestination destination, Map<String, MqDestination> byBrokerName)
            throws InvalidDestinationException {
        MqDestination other = byBrokerName.putIfAbsent(destination.brokerName(), destination);
        if (other != null && !other.equals(destination)) {
            throw new InvalidDestinationException(
                    destination + " and " + other + " would share one mq topic; rename one of them");
        }
        return destination;
    }
}
