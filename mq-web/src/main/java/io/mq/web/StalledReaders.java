package io.mq.web;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.Protocol;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.nio.NIOConnection;

/**
 * Has the HTTP server close an {@link EventStream} whose client takes nothing more. Events are so small that the usual
 * buffers of kernel and server would take those of hours, and no write would wait.
 */
final class StalledReaders extends HttpServerProbe.Adapter {
    private static final Logger LOG = System.getLogger(StalledReaders.class.getName());

    /** Longer than a few lost packets hold a connection up. */
    private static final Duration STALL_MAX = Duration.ofSeconds(5);

    /** An event or two. */
    private static final int SEND_BUFFER_BYTES = 2048;

    @Override
    @SuppressWarnings("rawtypes") // So is the probe.
    public void onRequestReceiveEvent(HttpServerFilter filter, Connection connection, Request request) {
        if (!request.getRequestURI().startsWith("/api/v1/events") || !(connection instanceof NIOConnection socket)) {
            return;
        }
        socket.setWriteTimeout(STALL_MAX.toMillis(), TimeUnit.MILLISECONDS);
        // HTTP/2 shares its connection, and has a write wait by the window of its stream.
        if (!isHttp2(request)) {
            shrinkBuffers(socket);
            // Other answers would crawl through them.
            request.getResponse().setHeader("Connection", "close");
        }
    }

    private static boolean isHttp2(Request request) {
        String offer = request.getHeader("Upgrade");
        return request.getProtocol() == Protocol.HTTP_2_0 || (offer != null && offer.startsWith("h2c"));
    }

    private static void shrinkBuffers(NIOConnection socket) {
        socket.setMaxAsyncWriteQueueSize(1);
        try {
            ((SocketChannel) socket.getChannel()).setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The client of an event stream has gone", e);
        }
    }
}
