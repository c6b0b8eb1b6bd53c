package io.mq.web.grizzly;

import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.memory.MemoryBudget;
import io.mq.web.transport.Exchanges;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.ConnectionProbe;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.util.MimeHeaders;
import org.glassfish.grizzly.nio.NIOConnection;

/**
 * Limits the number of HTTP connections, and the memory that they use for incomplete request headers and unread
 * responses.
 *
 * <p>Thread-safe.
 */
@SuppressWarnings("rawtypes") // Grizzly's probes take raw connections.
final class Connections extends ConnectionProbe.Adapter {

    /**
     * The node allows one connection per this many bytes of heap. An idle connection uses a few KiB, and a few more
     * with TLS.
     */
    private static final int HEAP_BYTES_PER_CONNECTION = 64 << 10;

    /**
     * The number of connections beyond the limit that are still accepted, only to send them an error response. Any
     * further connections are closed at once.
     */
    private static final int REFUSED_MAX = 256;

    /**
     * The size of one socket read. Bytes are charged to the memory budget only after they are read, so reads must be
     * small. By default, Grizzly would read the socket's whole receive buffer at once.
     */
    private static final int READ_BYTES = 32 << 10;

    /** The memory that Grizzly uses for an HTTP/2 stream with small headers. */
    private static final int STREAM_BYTES = 4 << 10;

    /**
     * Extra bytes that an HTTP/2 connection may have in its write queue before the client is disconnected for not
     * reading. This margin covers the frames of cancelled streams, which stay queued although they are no longer
     * charged to the memory budget.
     */
    private static final int CANCELLED_BYTES_MAX = 2 << 20;

    /**
     * The limit on unread responses per connection. The headers of this many responses fit in
     * {@link #HEAP_BYTES_PER_CONNECTION}.
     */
    private static final int UNREAD_RESPONSES_MAX = 32;

    /**
     * The state of one connection.
     *
     * @param unreadResponses an estimate of the responses that the client has not read: the number of consecutive
     *     HTTP/1 requests that arrived while the connection's write queue was not empty
     */
    private record Client(boolean isRefused, AtomicLong unparsedBytes, AtomicInteger unreadResponses) {}

    private final Map<Connection, Client> open = new ConcurrentHashMap<>();
    private final AtomicLong unparsedBytes = new AtomicLong();
    private final long connectionsMax;
    private final long unparsedBytesMax;
    private final Capacity limit;

    Connections(MemoryBudget memory) {
        long heapBytes = memory.limits().heapBytes();
        this.connectionsMax = heapBytes / HEAP_BYTES_PER_CONNECTION;
        this.unparsedBytesMax = heapBytes / 32;
        this.limit = memory.capacities()
                .add(
                        new Capacity.Description(
                                "http-connections",
                                "HTTP connections",
                                "reuse or close connections, or raise the heap (-Xmx)"),
                        () -> new Fill(open.size(), connectionsMax),
                        () -> open.keySet().stream().map(connection -> Holder.host(connection.getPeerAddress(), 1)));
    }

    void accept(Connection connection) {
        if (open.size() >= connectionsMax + REFUSED_MAX) {
            limit.countRefusal();
            connection.terminateSilently();
            return;
        }
        connection.setReadBufferSize(READ_BYTES);
        open.put(connection, new Client(open.size() >= connectionsMax, new AtomicLong(), new AtomicInteger()));
    }

    /** Returns the error for a connection that was accepted beyond the limit. */
    Optional<BrokerException> refusal(Connection connection) {
        Client client = open.get(connection);
        if (client == null || !client.isRefused()) {
            return Optional.empty();
        }
        return Optional.of(limit.busy(connectionsMax));
    }

    /**
     * Returns whether the client keeps sending requests without reading the responses. The memory budget alone would
     * not stop such a client, because it counts only bodies and some responses have none. Must be called once per
     * request.
     *
     * @param chargedBytes the size of all unsent response bodies of this node
     */
    boolean hasUnreadResponses(Connection connection, HttpRequestPacket request, long chargedBytes) {
        int queuedBytes = ((NIOConnection) connection).getAsyncWriteQueue().spaceInBytes();
        if (isHttp2(connection, request)) {
            return queuedBytes > CANCELLED_BYTES_MAX + 2 * chargedBytes;
        }
        // For HTTP/1, count responses, because the queue's byte count is unreliable. It may still include a large body
        // that Grizzly has already reported as sent.
        Client client = open.get(connection);
        return client != null
                && client.unreadResponses().updateAndGet(count -> queuedBytes == 0 ? 0 : count + 1)
                        > UNREAD_RESPONSES_MAX;
    }

    /**
     * Returns how many bytes a request counts against the node's header memory limit. If its path, query and headers
     * together exceed {@code SMALL_HEAD_BYTES}, the result is their full size. A smaller request counts as the fixed
     * cost of a stream with HTTP/2, and as 0 with HTTP/1, where the heap allowed per connection covers it.
     */
    static long headBytes(Connection connection, HttpRequestPacket request) {
        long bytes = (long) request.getRequestURIRef().getRequestURIBC().getLength()
                + request.getQueryStringDC().getLength();
        MimeHeaders headers = request.getHeaders();
        for (int i = 0; i < headers.size(); i++) {
            bytes += headers.getName(i).getLength() + headers.getValue(i).getLength();
        }
        if (bytes > Exchanges.SMALL_HEAD_BYTES) {
            return bytes;
        }
        return isHttp2(connection, request) ? STREAM_BYTES : 0;
    }

    @SuppressWarnings("ReferenceEquality") // A connection is an identity.
    static boolean isHttp2(Connection connection, HttpRequestPacket request) {
        return request.getProcessingState().getHttpContext().getCloseable() != connection;
    }

    @Override
    public void onReadEvent(Connection connection, Buffer data, int size) {
        Client client = open.get(connection);
        if (client != null && size > 0) {
            closeIfHeadIsTooLarge(connection, client);
            client.unparsedBytes().addAndGet(size);
            unparsedBytes.addAndGet(size);
        }
    }

    /**
     * Records that all bytes read from the connection have been parsed. Returns the number of bytes read since the
     * previous call.
     */
    long parsed(Connection connection) {
        Client client = open.get(connection);
        long bytes = client == null ? 0 : client.unparsedBytes().getAndSet(0);
        unparsedBytes.addAndGet(-bytes);
        return bytes;
    }

    void closed(Connection connection) {
        parsed(connection);
        open.remove(connection);
    }

    void check() {
        // Recompute the total, because a read that races with a close adds bytes that are never subtracted.
        unparsedBytes.set(open.values().stream()
                .mapToLong(client -> client.unparsedBytes().get())
                .sum());
        open.forEach((connection, client) -> {
            if (connection.isOpen()) {
                closeIfHeadIsTooLarge(connection, client);
            } else {
                closed(connection);
            }
        });
    }

    private void closeIfHeadIsTooLarge(Connection connection, Client client) {
        if (unparsedBytes.get() > unparsedBytesMax && client.unparsedBytes().get() > Exchanges.SMALL_HEAD_BYTES) {
            connection.terminateSilently();
            parsed(connection);
        }
    }
}
