package io.mq.web.transport;

import jakarta.servlet.ServletRequest;
import java.util.Optional;

/** The HTTP/1 connection or HTTP/2 stream on which a request arrived. */
public interface ClientChannel {

    /** Finds the channel behind a servlet request. May throw a {@link LinkageError} on an unknown server. */
    interface Finder {
        ClientChannel behind(ServletRequest request) throws ReflectiveOperationException;
    }

    /**
     * Finds out whether a client has closed its whole socket, or only the sending side. TCP shows the difference only
     * after a write, which a closed socket answers with a reset. No method blocks.
     */
    interface Prober {

        /** Writes to the client without changing its response. Only the first seven calls have an effect. */
        void probe();

        boolean isClientGone();
    }

    boolean isOpen();

    /**
     * Checks the socket for a close that the server has not noticed, because it does not read during an HTTP/1 request.
     * Closes a broken channel. Does not block. Call it only between the end of the request and the start of the
     * response, and not again after it has returned a prober.
     *
     * @return a prober if the client seems to have closed at least its sending side
     */
    default Optional<Prober> checkForClose() {
        return Optional.empty();
    }

    /** Closes the whole connection without sending what is queued. */
    void terminate();

    /** Returns the address of the client or its proxy. */
    default Object peerAddress() {
        return "unknown";
    }
}
