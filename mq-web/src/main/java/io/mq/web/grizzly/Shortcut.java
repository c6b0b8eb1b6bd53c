package io.mq.web.grizzly;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.HttpResponsePacket;

/** Serves some HTTP/1 requests without the servlet container. */
public interface Shortcut {

    /** A response that is rendered later, on a worker thread. */
    interface Reply {

        /** Sets the status and the headers, and returns the body, which must be small. */
        byte[] render(HttpResponsePacket response);
    }

    /**
     * Serves a request whose whole body has arrived. Runs on a worker thread, and must not block.
     *
     * @param body consumes the body. Call it at most once, before returning, and only to serve the request.
     * @return empty to leave the request to the container. The future may complete on any thread, and never fails.
     */
    Optional<CompletableFuture<Reply>> tryServe(HttpRequestPacket request, Supplier<byte[]> body, Executor workers);
}
