package io.mq.client.internal.connection;

import io.mq.shaded.io.grpc.ConnectivityState;
import io.mq.shaded.io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the gRPC channel for calls to one shard leader. Once the leader is known and connected, calls use a direct
 * channel to it. Until then they use the bootstrap channel, which is connected to any of the configured servers. That
 * server forwards the calls to the leader.
 *
 * <p>Confined to the event loop, except for {@link #channel}.
 */
@SuppressWarnings("ReferenceEquality") // A channel is an identity.
public final class Route {

    /**
     * How long a new stream waits for a direct connection to the leader. A short wait is cheaper than opening the
     * stream through another server and then reopening it at the leader.
     */
    private static final Duration FIRST_WAIT = Duration.ofMillis(500);

    /** How long to wait before retrying a leader address that was unreachable. */
    private static final Duration UNREACHABLE_RETRY_DELAY = Duration.ofSeconds(30);

    private final ManagedChannel bootstrap;
    private final Channels channels;
    private final ClientLoop loop;

    private final Set<RouteListener> routeListeners = new LinkedHashSet<>();

    /** For each unreachable address, the {@link System#nanoTime} at which it may be tried again. */
    private final Map<String, Long> unreachable = new HashMap<>();

    /**
     * Tasks that will open streams as soon as this route has chosen its first channel: either the direct channel to the
     * leader or the bootstrap channel. Null once the choice is made.
     */
    private List<Runnable> waiting = new ArrayList<>();

    /**
     * The leader's address, or null while the leader is unknown. An empty string means that the bootstrap channel is
     * already connected to the leader.
     */
    private String leader;

    /** The direct channel to the leader, which may still be connecting. Null if there is none. */
    private ManagedChannel direct;

    private volatile ManagedChannel current;

    /** A long-lived stream that is notified when the route changes, so that it can follow the leader. */
    @FunctionalInterface
    public interface RouteListener {

        /**
         * Moves the stream to the route's current {@link #channel}, unless it already uses that channel.
         *
         * @param unresponsive a channel whose server is unresponsive, or null. A stream on that channel must always
         *     reconnect.
         */
        void reroute(ManagedChannel unresponsive);
    }

    /**
     * Creates a route whose leader is not known yet.
     *
     * @param bootstrap the bootstrap channel, connected to whichever configured server is reachable
     */
    Route(ManagedChannel bootstrap, Channels channels, ClientLoop loop) {
        this.bootstrap = bootstrap;
        this.channels = channels;
        this.loop = loop;
        this.current = bootstrap;
    }

    /** Returns the channel for new calls. Thread-safe. */
    ManagedChannel channel() {
        return current;
    }

    public void add(RouteListener routeListener) {
        routeListeners.add(routeListener);
    }

    public void remove(RouteListener routeListener) {
        routeListeners.remove(routeListener);
    }

    /** Runs the task once a channel has been chosen, or after {@link #FIRST_WAIT} at the latest. */
    public void whenReady(Runnable task) {
        if (waiting == null) {
            task.run();
            return;
        }
        waiting.add(task);
        if (waiting.size() == 1) {
            ClientLoop.Timer _ = loop.after(FIRST_WAIT, this::stopWaiting);
        }
    }

    /** Stops waiting for a connection to the leader. The tasks that were waiting now run with the current channel. */
    void stopWaiting() {
        if (waiting != null) {
            List<Runnable> tasks = waiting;
            waiting = null;
            tasks.forEach(Runnable::run);
        }
    }

    /**
     * Updates the leader, and starts connecting to it if necessary.
     *
     * @param address the leader's address, or an empty string if the bootstrap channel's server is the leader
     */
    void setLeader(String address) {
        boolean isNew = !address.equals(leader);
        if (isNew) {
            if (direct != null) {
                // Release the channel to the old leader. Its open streams keep running until use() moves them to
                // another channel.
                channels.release(leader, drop());
            }
            leader = address;
        }
        if (!address.isEmpty() && direct == null && !isUnreachable(address)) {
            direct = channels.open(address);
            watch(direct, direct.getState(true));
        } else if (isNew) {
            use(bootstrap);
        }
    }

    private boolean isUnreachable(String address) {
        Long until = unreachable.get(address);
        return until != null && System.nanoTime() - until < 0;
    }

    private void watch(ManagedChannel channel, ConnectivityState state) {
        if (channel != direct) {
            return;
        }
        switch (state) {
            case READY -> use(channel);
            // SHUTDOWN means that another route has closed this shared channel as broken.
            case TRANSIENT_FAILURE, SHUTDOWN -> {
                if (current != channel) {
                    unreachable.put(leader, System.nanoTime() + UNREACHABLE_RETRY_DELAY.toNanos());
                }
                channels.closeBroken(leader, drop());
                use(bootstrap);
                return;
            }
            case IDLE -> {
                if (current == channel) {
                    // The channel was in use and is now idle, so the server has closed the connection. Releasing the
                    // channel is enough: its streams have ended too, and will reconnect by themselves.
                    channels.release(leader, drop());
                    return;
                }
            }
            case CONNECTING -> {}
        }
        channel.notifyWhenStateChanged(state, () -> loop.execute(() -> watch(channel, channel.getState(true))));
    }

    private void use(ManagedChannel channel) {
        current = channel;
        stopWaiting();
        List.copyOf(routeListeners).forEach(routeListener -> routeListener.reroute(null));
    }

    /** Restarts the streams that use the bootstrap channel, because its server has stopped responding. */
    void restartBootstrapStreams() {
        List.copyOf(routeListeners).forEach(routeListener -> routeListener.reroute(bootstrap));
    }

    /** Switches new calls back to the bootstrap channel, and returns the direct channel that was in use. */
    private ManagedChannel drop() {
        ManagedChannel old = direct;
        direct = null;
        current = bootstrap;
        return old;
    }

    /**
     * Cancels any pending connection attempt to the leader. Producers, consumers and workers close their own streams.
     */
    void close() {
        if (direct != null && direct != current) {
            channels.release(leader, drop());
        }
    }
}
