package io.mq.ra.outbound;

import jakarta.jms.JMSException;

/** The errors for what chapter 12 of Jakarta Messaging forbids in the web and EJB containers. */
final class Restrictions {
    private Restrictions() {}

    static JMSException secondSession() {
        return forbidden("a second session on a connection", "close the first, or create another connection");
    }

    static JMSException listener() {
        return forbidden("a message listener", "use a message-driven bean");
    }

    static JMSException forbidden(String what, String advice) {
        return new jakarta.jms.IllegalStateException("Jakarta EE does not allow %s; %s".formatted(what, advice));
    }
}
