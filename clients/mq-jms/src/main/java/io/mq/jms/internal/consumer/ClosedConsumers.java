package io.mq.jms.internal.consumer;

import io.mq.client.Transaction;
import io.mq.jms.MqDestination;
import io.mq.jms.internal.destination.Source;
import jakarta.jms.JMSException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The closed consumers whose messages are not settled yet. A new consumer takes over the source of such a consumer,
 * because the broker sends a message group's next message only to the stream that holds its earlier ones. Spring's
 * {@code JmsTemplate} needs this: it creates a consumer for each message of a transaction.
 *
 * <p>Thread-safe. The state is static, because an XA branch can span connections.
 */
final class ClosedConsumers {
    /** The last consumer that closed each source. An entry ends with the source's stream. */
    private static final Map<Source, Closed> BY_SOURCE = new ConcurrentHashMap<>();

    private record Closed(MqConsumer consumer, Consumers session, Optional<Transaction> transaction, String selector) {
        /** Atomikos starts its branch only in the receive call, so a consumer may be created outside the transaction. */
        boolean isContinuedBy(Consumers nextSession, Optional<Transaction> nextTransaction) {
            return (transaction.isPresent() && nextTransaction.isPresent())
                    ? transaction.equals(nextTransaction)
                    : session.equals(nextSession);
        }

        void leaveSession() {
            session.remove(consumer);
        }
    }

    private ClosedConsumers() {}

    static void add(Consumers session, MqConsumer consumer, Source source, String selector) {
        Closed closed = new Closed(consumer, session, session.acknowledgements.findTransaction(), selector);
        if (BY_SOURCE.put(source, closed) == null) {
            var _ = source.receiver()
                    .ended()
                    .whenComplete((nothing, failure) -> BY_SOURCE.remove(source).leaveSession());
        }
    }

    /** Returns the reopened source of a matching consumer, if there is one. */
    static Optional<Source> takeOver(Consumers session, MqDestination destination, String selector)
            throws JMSException {
        Optional<Transaction> transaction = session.acknowledgements.findTransaction();
        for (Map.Entry<Source, Closed> entry : BY_SOURCE.entrySet()) {
            Closed closed = entry.getValue();
            if (closed.isContinuedBy(session, transaction)
                    && entry.getKey().destination().equals(destination)
                    && closed.selector.equals(selector)
                    && closed.consumer.tryPassSourceTo(session)) {
                closed.leaveSession();
                return Optional.of(entry.getKey());
            }
        }
        return Optional.empty();
    }
}
