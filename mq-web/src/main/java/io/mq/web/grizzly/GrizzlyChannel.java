package io.mq.web.grizzly;

import io.mq.web.transport.ClientChannel;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.glassfish.grizzly.Closeable;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.nio.NIOConnection;
import org.glassfish.grizzly.ssl.SSLUtils;

/** @param stream the connection itself for an HTTP/1 request, or the stream for an HTTP/2 request */
public record GrizzlyChannel(Connection<?> connection, Closeable stream) implements ClientChannel {

    /** By default, Grizzly queues megabytes on the heap for a client that does not read. */
    private static final int QUEUED_BYTES_MAX = 64 << 10;

    /** The largest size of the encrypted alerts with which a client ends TLS. Java sends two of 40 bytes each. */
    private static final int TLS_CLOSE_BYTES_MAX = 96;

    static GrizzlyChannel of(HttpRequestPacket request) {
        return new GrizzlyChannel(
                request.getConnection(),
                request.getProcessingState().getHttpContext().getCloseable());
    }

    /**
     * Finds the channel behind one of Payara's servlet requests, and limits its write queue. Uses reflection, because
     * Payara's classes are unavailable at compile time.
     */
    public static ClientChannel behind(ServletRequest request) throws ReflectiveOperationException {
        if (request instanceof ServletRequestWrapper wrapper) {
            return behind(wrapper.getRequest());
        }
        Request grizzly = (Request) get(get(request, "getUnwrappedCoyoteRequest"), "getCoyoteRequest");
        GrizzlyChannel channel = of(grizzly.getRequest());
        channel.connection.setMaxAsyncWriteQueueSize(QUEUED_BYTES_MAX);
        return channel;
    }

    private static Object get(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen() && stream.isOpen();
    }

    @Override
    public boolean hasClientClosed() {
        if (stream != connection
                || !(connection instanceof NIOConnection nio && nio.getChannel() instanceof SocketChannel socket)) {
            return false;
        }
        try {
            int unreadBytes = socket.socket().getInputStream().available();
            if (unreadBytes > 0) {
                // Anything but an alert is a pipelined request, which must stay unread.
                return unreadBytes <= TLS_CLOSE_BYTES_MAX && SSLUtils.getSSLEngine(connection) != null;
            }
            // If a pipelined request arrives just now, it loses a byte, so the connection must end in that case too.
            return socket.read(ByteBuffer.allocate(1)) != 0;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void terminate() {
        // If the client has cancelled an HTTP/2 stream, the connection's other streams can continue.
        if (stream == connection || stream.isOpen()) {
            connection.terminateSilently();
        }
    }
}
