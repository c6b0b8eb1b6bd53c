package io.mq.web.transport;

import jakarta.servlet.ServletRequest;

/** The HTTP/1 connection or HTTP/2 stream on which a request arrived. */
public interface ClientChannel {

    /** Finds the channel behind a servlet request. May throw a {@link LinkageError} on an unknown server. */
    interface Finder {
        ClientChannel behind(ServletRequest request) throws ReflectiveOperationException;
    }

    boolean isOpen();

    /**
     * Checks the socket for a close that the server has not noticed, because it does not read during an HTTP/1 request.
     * Does not block. Call it only between the end of the request and the start of the response, and
     * {@linkplain #terminate terminate} the channel if it returns true.
     */
    default boolean hasClientClosed() {
        return false;
    }

    /** Closes the whole connection without sending what is queued. */
    void terminate();
}
