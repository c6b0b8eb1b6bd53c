package io.mq.jms.internal.session;

import jakarta.jms.IllegalStateException;

/** The kinds of destination that a connection or session was created for. */
public enum Domain {
    BOTH,
    QUEUES,
    TOPICS;

    /** Refuses the methods that a domain-specific interface inherits but must not offer. */
    public void require(Domain needed) throws IllegalStateException {
        if (this != BOTH && this != needed) {
            throw new IllegalStateException(
                    this == QUEUES
                            ? "a QueueSession or QueueConnection has no topic operations; use a Session or Connection"
                            : "a TopicSession or TopicConnection has no queue operations; use a Session or Connection");
        }
    }
}
