package io.mq.jms.internal.destination;

import io.mq.client.Destinations;
import io.mq.jms.MqDestination;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Option;
import io.mq.jms.internal.client.Options;
import io.mq.jms.internal.client.SharedClient;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;

/** Maps destinations to the broker's topics, and creates them on first use. Thread-safe. */
public final class DestinationResolver {
    /** An operation that changes nothing if its topic is missing. */
    public interface Use<T> {
        T apply(String topic) throws JMSException;
    }

    private final SharedClient shared;
    private final Options options;

    DestinationResolver(SharedClient shared, Options options) {
        this.shared = shared;
        this.options = options;
    }

    /** Returns the name of the destination's topic. */
    public String resolve(MqDestination destination) throws JMSException {
        String name = destination.brokerName();
        boolean isQueue = destination instanceof Queue;
        if (!shared.known().contains(name, isQueue)) {
            requireNoConflict(name, isQueue);
            boolean create = options.flag(Option.AUTO_CREATE) && !destination.isTemporary();
            Destinations destinations = shared.client().destinations();
            JmsErrors.run(
                    isQueue
                            ? () -> destinations.ensureQueue(name, create, options.number(Option.MAX_ATTEMPTS))
                            : () -> destinations.ensureTopic(name, create));
            shared.known().add(name, isQueue);
        }
        return name;
    }

    /** Otherwise a queue would silently receive the messages of a topic with the same name, and the reverse. */
    private void requireNoConflict(String name, boolean isQueue) throws JMSException {
        if (shared.known().contains(name, !isQueue)) {
            throw new InvalidDestinationException(
                    "'%s' is already used as a %s; queues and topics share one namespace, so rename one of them"
                            .formatted(name, isQueue ? "topic" : "queue"));
        }
    }

    /** Runs the operation, and once more if the destination has to be created again because it was deleted. */
    public <T> T using(MqDestination destination, Use<T> use) throws JMSException {
        String topic = resolve(destination);
        try {
            return use.apply(topic);
        } catch (InvalidDestinationException e) {
            shared.known().remove(topic);
            return use.apply(resolve(destination));
        }
    }
}
