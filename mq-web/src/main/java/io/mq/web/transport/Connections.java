package io.mq.web.transport;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.ConnectionProbe;

/**
 * Limits the number of HTTP connections, and the memory of request heads that are still arriving on them.
 *
 * <p>Safe for use by any thread.
 */
@SuppressWarnings("rawtypes") // Grizzly's probes take raw connections.
final class Connections extends ConnectionProbe.Adapter {

    /** An idle connection keeps a few KiB, and a few more with TLS. */
    private static final int HEAP_BYTES_PER_CONNECTION = 64 << 10;

    /** So many connections beyond the limit are told why they are refused. Further ones are closed at once. */
    private static final int REFUSED_MAX = 256;

    /** Bounds what a request holds before it is charged. The default is the socket's whole receive buffer. */
    private static final int READ_BYTES = 32 << 10;

    /** A head up to this size is part of what any connection may keep. */
    static final int SMALL_HEAD_BYTES = 8 << 10;

    private record Client(boolean isRefused, AtomicLong unparsedBytes) {}

    private final Map<Connection, Client> open = new ConcurrentHashMap<>();
    private final AtomicLong unparsedBytes = new AtomicLong();
    private final long connectionsMax;
    private final long unparsedBytesMax;

    Connections(long heapBytes) {
        this.connectionsMax = heapBytes / HEAP_BYTES_PER_CONNECTION;
        this.unparsedBytesMax = heapBytes / 32;
    }

    void accept(Connection connection) {
        if (open.size() >= connectionsMax + REFUSED_MAX) {
            connection.terminateSilently();
            return;
        }
        connection.setReadBufferSize(READ_BYTES);
        open.put(connection, new Client(open.size() >= connectionsMax, new AtomicLong()));
    }

    /** Empty unless the connection came beyond the limit. */
    Optional<BrokerException> refusal(Connection connection) {
        Client client = open.get(connection);
        if (client == null || !client.isRefused()) {
            return Optional.empty();
        }
        return Optional.of(BrokerException.of(
                        Reason.BROKER_BUSY,
                        "%d HTTP connections are open at this node, which is the limit 'http-connections'; reuse or close connections, or raise the heap (-Xmx)"
                                .formatted(connectionsMax),
                        Map.of("limit", "http-connections", "max", Long.toString(connectionsMax)))
                .retryAfter(Duration.ofSeconds(1)));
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

    /** What the connection has read so far has become part of a request. */
    void parsed(Connection connection) {
        Client client = open.get(connection);
        if (client != null) {
            unparsedBytes.addAndGet(-client.unparsedBytes().getAndSet(0));
        }
    }

    void closed(Connection connection) {
        parsed(connection);
        open.remove(connection);
    }

    void check() {
        // A read that coincides with a close adds to the total what nobody subtracts.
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
        if (unparsedBytes.get() > unparsedBytesMax && client.unparsedBytes().get() > SMALL_HEAD_BYTES) {
            connection.terminateSilently();
            parsed(connection);
        }
    }
}
