package io.mq.jms.internal.spi;

import jakarta.jms.JMSException;
import jakarta.jms.Message;

/** Implemented by every consumer of this provider. A timeout of 0 never expires, and a negative one does not wait. */
public interface ProviderConsumer {
    /** Implements {@link jakarta.jms.JMSConsumer#receiveBody(Class, long)}. */
    <T> T receiveBody(Class<T> type, long timeoutMillis) throws JMSException;

    /**
     * Takes the next message without consuming it, so that a container can begin a transaction after it has arrived.
     * Returns null after the timeout, or if the consumer is closed meanwhile.
     */
    Pending take(long timeoutMillis) throws JMSException;

    /** A message that must be either consumed or released. */
    interface Pending {
        Message message();

        /** Adds the message to the session's current transaction, or else applies the acknowledgement mode. */
        void consume() throws JMSException;

        /** Makes this exception the failure reason if the message is rolled back or recovered. */
        void recordFailure(Throwable failure);

        /** Returns the message to its queue without counting a delivery. */
        void release();
    }
}
