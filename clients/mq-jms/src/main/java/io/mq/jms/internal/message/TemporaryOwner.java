package io.mq.jms.internal.message;

import io.mq.jms.MqDestination;
import jakarta.jms.JMSException;

/** The connection through which a temporary destination was created or received. */
@FunctionalInterface
public interface TemporaryOwner {

    TemporaryOwner NONE = destination -> {
        throw new JMSException("this copy of " + destination + " has no connection; delete the original instead");
    };

    /** Deletes the destination. Fails if it has a consumer or belongs to another connection. */
    void delete(MqDestination destination) throws JMSException;
}
