package io.mq.web.grizzly;

import io.mq.web.transport.ClientChannel;
import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.CloseListener;
import org.glassfish.grizzly.CloseType;
import org.glassfish.grizzly.Closeable;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.filterchain.FilterChain;
import org.glassfish.grizzly.http.HttpCodecFilter;
import org.glassfish.grizzly.http.HttpProbe;
import org.glassfish.grizzly.http.HttpResponsePacket;
import org.glassfish.grizzly.memory.Buffers;
import org.glassfish.grizzly.monitoring.MonitoringConfig;
import org.glassfish.grizzly.nio.NIOConnection;

/**
 * Probes a client with the bytes that begin every HTTP/1 response, and later removes them from the real response. The
 * client thus receives the same bytes as without probes.
 *
 * <p>Thread-safe.
 */
final class EarlyResponseBytes extends HttpProbe.Adapter implements ClientChannel.Prober {

    private static final String PREFIX = "HTTP/1.";

    private final NIOConnection connection;
    private final FilterChain chain;
    private final int codecIndex;
    private final MonitoringConfig<HttpProbe> codecProbes;
    private final CloseListener<Closeable, CloseType> onClose = (closed, type) -> detach();

    /** Guarded by {@code this}. */
    private int sentBytes;

    private volatile boolean isDetached;

    private EarlyResponseBytes(NIOConnection connection, FilterChain chain) {
        this.connection = connection;
        this.chain = chain;
        this.codecIndex = chain.indexOfType(HttpCodecFilter.class);
        this.codecProbes = ((HttpCodecFilter) chain.get(codecIndex)).getMonitoringConfig();
    }

    /** Observes the chain's HTTP codec until the response begins or the connection closes. */
    static EarlyResponseBytes attach(NIOConnection connection, FilterChain chain, HttpResponsePacket response) {
        EarlyResponseBytes early = new EarlyResponseBytes(connection, chain);
        early.codecProbes.addProbes(early);
        connection.addCloseListener(early.onClose);
        // Check this last. The codec commits a response before it notifies its probes, so one of the two is seen.
        if (response.isCommitted()) {
            early.detach();
        }
        return early;
    }

    private void detach() {
        isDetached = true;
        codecProbes.removeProbes(this);
        connection.removeCloseListener(onClose);
    }

    @Override
    public synchronized void probe() {
        if (!isDetached && sentBytes < PREFIX.length()) {
            byte[] next = {(byte) PREFIX.charAt(sentBytes++)};
            // This passes only the filters below the codec, such as TLS.
            chain.obtainFilterChainContext(connection, codecIndex, -1, codecIndex)
                    .write(Buffers.wrap(connection.getMemoryManager(), next), false);
        }
    }

    @Override
    @SuppressWarnings({"rawtypes", "ReferenceEquality"}) // A connection is a raw type here, and an identity.
    public void onDataSentEvent(Connection target, Buffer head) {
        if (target == connection) {
            synchronized (this) {
                head.position(head.position() + sentBytes);
                detach();
            }
        }
    }

    @Override
    public boolean isClientGone() {
        // After the end of the stream, a read does not report a reset. A connected socket is selected for OP_CONNECT
        // only if it has an error.
        try (Selector selector = Selector.open()) {
            connection.getChannel().register(selector, SelectionKey.OP_CONNECT);
            return selector.selectNow() > 0 || !connection.isOpen();
        } catch (IOException | CancelledKeyException e) {
            return true;
        }
    }
}
