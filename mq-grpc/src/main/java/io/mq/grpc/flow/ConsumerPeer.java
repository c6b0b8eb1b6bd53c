package io.mq.grpc.flow;

import io.grpc.Context;
import io.grpc.Deadline;

/**
 * What the transport knows about the other end of a consumer's stream. gRPC reports a cancellation alike whether the
 * consumer has gone or this node has given up on it, but only the first may shorten leases.
 *
 * <p>Confined to the call's event loop, except for {@link #isSilent}.
 */
public final class ConsumerPeer {
    /** The default is for a call whose connection had closed when it started. */
    static final Context.Key<ConsumerPeer> KEY =
            Context.keyWithDefault("consumer-peer", new ConsumerPeer(null, false, null));

    /** Null for the default. */
    private final ClientStreams connection;

    private final boolean isForwarded;

    /** The deadline that the consumer has set, or null. */
    private final Deadline deadline;

    private boolean hasSentReset;
    private boolean isDropped;

    ConsumerPeer(ClientStreams connection, boolean isForwarded, Deadline deadline) {
        this.connection = connection;
        this.isForwarded = isForwarded;
        this.deadline = deadline;
    }

    public static ConsumerPeer ofCurrentCall() {
        return KEY.get();
    }

    void resetReceived() {
        hasSentReset = true;
    }

    /** At a keepalive timeout, a forced shutdown or the reset of a slow reader, the socket is still open. */
    void cancelled() {
        isDropped = !hasSentReset && !hasClosed() && (deadline == null || !deadline.isExpired());
    }

    /** Returns whether the consumer has closed its connection. The connection of a forwarding node does not count. */
    public boolean hasClosed() {
        return connection != null && !isForwarded && !connection.socket().isActive();
    }

    /** Returns whether the call was cancelled by anyone but the consumer, which may thus still be working. */
    public boolean isDropped() {
        return isDropped;
    }

    /** Asks the peer for a sign of life. */
    public void probe() {
        if (connection != null) {
            connection.probe();
        }
    }

    /** Returns whether the reply to a {@link #probe} is overdue. */
    public boolean isSilent() {
        return connection != null && connection.isSilent();
    }
}
