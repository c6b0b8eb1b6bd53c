package io.mq.ra.inbound;

import io.mq.jms.MqDestination;
import io.mq.jms.MqQueue;
import io.mq.jms.MqTopic;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.annotation.Annotation;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * What a bean consumes. A topic is always consumed through a shared subscription, so that the bean's sessions divide the
 * messages among them.
 */
record ConsumerDefinition(Destination destination, String selector, String subscription, boolean isDurable) {

    /** Must run on the deploying thread, where the application's JNDI names are visible. */
    static ConsumerDefinition of(MqActivationSpec spec, MessageEndpointFactory endpoints) throws ResourceException {
        MqDestination destination = destination(spec, endpoints.getEndpointClass());
        try {
            String unusedAfterValidation = destination.brokerName();
        } catch (InvalidDestinationException e) {
            throw new InvalidPropertyException(e.getMessage(), e);
        }
        if (spec.getDestinationType() != null && spec.isTopic() != (destination instanceof Topic)) {
            throw new InvalidPropertyException("destinationType is %s, but the destination is %s; correct or remove it"
                    .formatted(spec.getDestinationType(), destination));
        }
        String subscription = spec.isDurable() || spec.getShareSubscriptions()
                ? Objects.requireNonNullElseGet(spec.getSubscriptionName(), endpoints::getActivationName)
                : UUID.randomUUID().toString();
        return new ConsumerDefinition(destination, spec.getMessageSelector(), subscription, spec.isDurable());
    }

    private static MqDestination destination(MqActivationSpec spec, Class<?> bean) throws ResourceException {
        if (spec.getDestinationLookup() != null) {
            return Jndi.lookUp("destinationLookup", spec.getDestinationLookup(), MqDestination.class);
        }
        String name = spec.getDestination();
        if (name == null) {
            String mappedName = findMappedName(bean)
                    .orElseThrow(
                            () -> new InvalidPropertyException(
                                    "the bean has no destination; set the activation property destinationLookup or destination"));
            return Jndi.lookUp("mappedName", mappedName, MqDestination.class);
        }
        if (name.startsWith("java:")) {
            return Jndi.lookUp("destination", name, MqDestination.class);
        }
        Optional<MqDestination> bound = spec.getUseJndi() ? Jndi.find(name, MqDestination.class) : Optional.empty();
        return bound.orElseGet(() -> spec.isTopic() ? new MqTopic(name) : new MqQueue(name));
    }

    /** Beans written for OpenMQ often name their destination this way, which the container does not pass on. */
    private static Optional<String> findMappedName(Class<?> bean) throws ResourceException {
        for (Annotation annotation : bean == null ? new Annotation[0] : bean.getAnnotations()) {
            if (annotation.annotationType().getName().equals("jakarta.ejb.MessageDriven")) {
                try {
                    return Optional.of((String) annotation
                                    .annotationType()
                                    .getMethod("mappedName")
                                    .invoke(annotation))
                            .filter(name -> !name.isEmpty());
                } catch (ReflectiveOperationException e) {
                    throw new ResourceException("cannot read the mappedName of " + bean, e);
                }
            }
        }
        return Optional.empty();
    }

    MessageConsumer open(Session session) throws JMSException {
        if (!(destination instanceof Topic topic)) {
            return session.createConsumer(destination, selector);
        }
        return isDurable
                ? session.createSharedDurableConsumer(topic, subscription, selector)
                : session.createSharedConsumer(topic, subscription, selector);
    }
}
