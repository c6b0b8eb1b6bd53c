package io.mq.web.transport;

import jakarta.servlet.ServletRequest;

/** The HTTP/1 connection or HTTP/2 stream on which a request arrived. */
public interface ClientChannel {

    /** Finds the channel behind a servlet request. May throw a {@link LinkageError} on an unknown server. */
    interface Finder {
        ClientChannel behind(ServletRequest request) throws ReflectiveOperationException;
    }

    boolean isOpen();

    /** Closes the whole connection without sending what is queued. */
    void terminate();
}
