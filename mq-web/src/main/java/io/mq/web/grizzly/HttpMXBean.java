package io.mq.web.grizzly;

/** Lets the launcher notify the application of a shutdown. The two share only the JDK's classes, so they use JMX. */
public interface HttpMXBean {

    /** Called before the application stops. New requests are then rejected, and requests in progress continue. */
    void closing();
}
