package io.mq.client.internal.connection;

import io.mq.shaded.io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A cache of reference-counted gRPC channels, one per server address. Thread-safe. */
@SuppressWarnings("ReferenceEquality") // A channel is an identity.
public final class Channels {

    private final Function<String, ManagedChannel> connector;

    /** The open channels by address. Guarded by {@code this}. */
    private final Map<String, Shared> open = new HashMap<>();

    private static final class Shared {
        private final ManagedChannel channel;
        private int users;

        Shared(ManagedChannel channel) {
            this.channel = channel;
        }
    }

    /**
     * Creates an empty cache.
     *
     * @param connector creates a channel to the given address
     */
    public Channels(Function<String, ManagedChannel> connector) {
        this.connector = connector;
    }

    /**
     * Returns the channel to this address, which may not be connected yet. The caller must release it with
     * {@link #release}.
     */
    synchronized ManagedChannel open(String address) {
        Shared shared = open.computeIfAbsent(address, to -> new Shared(connector.apply(to)));
        shared.users++;
        return shared.channel;
    }

    /**
     * Releases a reference to the channel, and shuts it down if that was the last one. Open streams can still finish.
     */
    synchronized void release(String address, ManagedChannel channel) {
        Shared shared = open.get(address);
        if (shared == null || shared.channel != channel) {
            // There is nothing to release, because another user of this channel has already closed it as broken.
            return;
        }
        if (--shared.users == 0) {
            open.remove(address);
            channel.shutdown();
        }
    }

    /**
     * Closes a channel whose server is unreachable. The channel closes immediately, even if other routes still use it.
     */
    synchronized void closeBroken(String address, ManagedChannel channel) {
        Shared shared = open.get(address);
        if (shared != null && shared.channel == channel) {
            open.remove(address);
        }
        channel.shutdownNow();
    }

    public synchronized List<ManagedChannel> all() {
        return open.values().stream().map(shared -> shared.channel).toList();
    }
}
