package io.mq.web.transport;

/** The HTTP/1 connection or HTTP/2 stream on which a request arrived. */
interface ClientChannel {

    boolean isOpen();

    /** Closes the whole connection without sending what is queued. */
    void terminate();
}
