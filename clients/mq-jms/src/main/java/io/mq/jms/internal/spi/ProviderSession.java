package io.mq.jms.internal.spi;

import jakarta.jms.JMSException;

/** Implemented by every session of this provider. */
public interface ProviderSession {
    /** Acknowledges all messages that the session has delivered. Has an effect only with {@code CLIENT_ACKNOWLEDGE}. */
    void acknowledge() throws JMSException;

    /** Returns false if a pool should discard the session, because its connection is lost or its branch timed out. */
    boolean isReusable();
}
