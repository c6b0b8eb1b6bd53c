package io.mq.jms.internal.message;

import jakarta.jms.JMSException;

/** Carries out {@link jakarta.jms.Message#acknowledge} in the session that delivered the message. */
@FunctionalInterface
public interface Acknowledger {

    void acknowledge() throws JMSException;
}
