package io.mq.web.grizzly;

/**
 * Lets the launcher notify the application of a shutdown. JMX is used because the launcher and the application have
 * separate class loaders and share only the JDK's classes.
 */
public interface HttpMXBean {

    /** Called before the application stops. Rejects new requests, and waits for those in progress. */
    void closing();
}
