package io.mq.web.grizzly;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.nio.NIOConnection;

/**
 * Shrinks the socket send buffer for server-sent event streams. The server notices that a client has stopped reading
 * only when this buffer is full, and the kernel's default buffer would take hours to fill.
 */
public final class SendBufferProbe extends HttpServerProbe.Adapter {
    private static final Logger LOG = System.getLogger(SendBufferProbe.class.getName());

    /** The size of the socket's send buffer, which is enough for one or two server-sent events. */
    private static final int SEND_BUFFER_BYTES = 2048;

    @Override
    @SuppressWarnings("rawtypes") // The overridden method uses a raw type.
    public void onRequestReceiveEvent(HttpServerFilter filter, Connection connection, Request request) {
        if (!request.getRequestURI().startsWith("/api/v1/events") || !(connection instanceof NIOConnection socket)) {
            return;
        }
        // Leave the buffer alone for HTTP/2. Other streams share the connection, and the stream's flow-control window
        // already reveals a stalled client.
        if (!Connections.isHttp2(connection, request.getRequest())) {
            shrinkBuffers(socket);
            // Close the connection after the stream, because the small buffer would slow down later responses.
            request.getResponse().setHeader("Connection", "close");
        }
    }

    private static void shrinkBuffers(NIOConnection socket) {
        try {
            ((SocketChannel) socket.getChannel()).setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The client of an event stream has disconnected", e);
        }
    }
}
