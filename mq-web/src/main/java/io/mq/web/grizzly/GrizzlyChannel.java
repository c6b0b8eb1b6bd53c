package io.mq.web.grizzly;

import io.mq.web.transport.ClientChannel;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.glassfish.grizzly.Closeable;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.filterchain.FilterChain;
import org.glassfish.grizzly.http.HttpCodecFilter;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.HttpResponsePacket;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.nio.NIOConnection;
import org.glassfish.grizzly.ssl.SSLUtils;

/** @param stream the connection itself for an HTTP/1 request, or the stream for an HTTP/2 request */
@SuppressWarnings("ReferenceEquality") // A connection is an identity.
public record GrizzlyChannel(Connection<?> connection, Closeable stream, FilterChain chain, HttpResponsePacket response)
        implements ClientChannel {

    /** By default, Grizzly queues megabytes on the heap for a client that does not read. */
    private static final int QUEUED_BYTES_MAX = 64 << 10;

    /** The largest size of the encrypted alerts with which a client ends TLS. Java sends two of 40 bytes each. */
    private static final int TLS_CLOSE_BYTES_MAX = 96;

    static GrizzlyChannel of(HttpRequestPacket request, FilterChain chain) {
        return new GrizzlyChannel(
                request.getConnection(),
                request.getProcessingState().getHttpContext().getCloseable(),
                chain,
                request.getResponse());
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
        GrizzlyChannel channel = of(grizzly.getRequest(), grizzly.getContext().getFilterChain());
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
    public Optional<Prober> checkForClose() {
        if (stream != connection
                || !(connection instanceof NIOConnection nio && nio.getChannel() instanceof SocketChannel socket)) {
            return Optional.empty();
        }
        try {
            if (!hasInputEnded(socket)) {
                return Optional.empty();
            }
            // The other protocol is AJP, whose proxies do not half-close.
            if (chain.indexOfType(HttpCodecFilter.class) >= 0) {
                return Optional.of(EarlyResponseBytes.attach(nio, chain, response));
            }
            terminate();
        } catch (IOException e) {
            terminate();
        }
        return Optional.empty();
    }

    private boolean hasInputEnded(SocketChannel socket) throws IOException {
        int unreadBytes = socket.socket().getInputStream().available();
        if (unreadBytes > 0) {
            // Anything but an alert is a pipelined request. Both must stay unread.
            return unreadBytes <= TLS_CLOSE_BYTES_MAX && SSLUtils.getSSLEngine(connection) != null;
        }
        int readBytes = socket.read(ByteBuffer.allocate(1));
        if (readBytes > 0) {
            throw new IOException("data has arrived just now, and has lost a byte");
        }
        return readBytes < 0;
    }

    @Override
    public void terminate() {
        // If the client has cancelled an HTTP/2 stream, the connection's other streams can continue.
        if (stream == connection || stream.isOpen()) {
            connection.terminateSilently();
        }
    }

    @Override
    public Object peerAddress() {
        return connection.getPeerAddress();
    }
}
