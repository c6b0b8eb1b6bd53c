package io.mq.client.internal.connection;

import io.mq.batch.Partitioner;
import io.mq.proto.Leader;
import io.mq.shaded.io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Holds a {@link Route} to each shard's leader and to each group coordinator. Calls that do not belong to a shard use
 * the route of shard 0.
 *
 * <p>Confined to the event loop, except where a method says otherwise.
 */
public final class Routes {

    private final ManagedChannel bootstrap;
    private final Channels channels;
    private final ClientLoop loop;
    private final Route first;

    /** The routes to the shard leaders, indexed by shard. */
    private final List<Route> all = new ArrayList<>();

    /**
     * The routes to the group coordinators, keyed by group name. For a consumer without a group, the key is the name of
     * its first topic.
     */
    private final Map<String, Route> coordinators = new HashMap<>();

    /** The latest leader update from a server, or null before the first update. */
    private volatile Leader latest;

    private boolean hasStoppedWaiting;

    /**
     * Creates the routes, initially only for shard 0.
     *
     * @param bootstrap the bootstrap channel, connected to whichever configured server is reachable
     */
    public Routes(ManagedChannel bootstrap, Channels channels, ClientLoop loop) {
        this.bootstrap = bootstrap;
        this.channels = channels;
        this.loop = loop;
        this.first = new Route(bootstrap, channels, loop);
        all.add(first);
    }

    /** Returns the route to the leader of shard 0. Thread-safe. */
    public Route first() {
        return first;
    }

    Route of(int shard) {
        while (all.size() <= shard) {
            Route route = new Route(bootstrap, channels, loop);
            all.add(route);
            begin(route, all.size() - 1);
        }
        return all.get(shard);
    }

    /**
     * Returns the route to a consumer's group coordinator.
     *
     * @param name the group's name, or the consumer's first topic if it has no group
     */
    Route ofConsumers(String name) {
        return coordinators.computeIfAbsent(name, coordinator -> {
            Route route = new Route(bootstrap, channels, loop);
            begin(route, coordinatorShardOf(coordinator));
            return route;
        });
    }

    private void begin(Route route, int shard) {
        if (latest != null) {
            updateRoute(route, shard);
        } else if (hasStoppedWaiting) {
            route.stopWaiting();
        }
    }

    /** Returns the shard whose leader coordinates the named group; see {@link Leader#getSpreadsReaders}. */
    private int coordinatorShardOf(String name) {
        return spreadsReaders() ? Partitioner.coordinatorShardOf(name, 1 + latest.getOthersCount()) : 0;
    }

    /** Returns whether consumers should read each partition directly from the leader of its shard. */
    public boolean spreadsReaders() {
        return latest != null && latest.getSpreadsReaders();
    }

    /** Returns the shards that the server last reported as unable to commit. Thread-safe. */
    public List<Integer> unavailableShards() {
        return latest == null ? List.of() : latest.getUnavailableShardsList();
    }

    /** See {@link Leader#getIndependentShards}. Thread-safe. */
    public boolean hasIndependentShards() {
        return latest != null && latest.getIndependentShards();
    }

    void updateLeaders(Leader leader) {
        latest = leader;
        for (int shard = 0; shard < all.size(); shard++) {
            updateRoute(all.get(shard), shard);
        }
        coordinators.forEach((name, route) -> updateRoute(route, coordinatorShardOf(name)));
    }

    /**
     * Updates the route with its shard's leader. Uses the leader of shard 0 if the latest update does not list the
     * shard.
     */
    private void updateRoute(Route route, int shard) {
        boolean isListed = shard > 0 && shard <= latest.getOthersCount();
        String nodeId = isListed ? latest.getOthers(shard - 1).getNodeId() : latest.getNodeId();
        String address = isListed ? latest.getOthers(shard - 1).getGrpcAddress() : latest.getGrpcAddress();
        if (nodeId.isEmpty()) {
            // The server knows no leader for this shard. Keep the route's current channel, because the previous leader
            // may still be the leader.
            route.stopWaiting();
        } else {
            route.setLeader(address);
        }
    }

    /**
     * Lets streams that are waiting for leader discovery open on their route's current channel. Called when the
     * {@code WatchLeader} call has ended, because no leader update will arrive soon.
     */
    void stopWaiting() {
        hasStoppedWaiting = true;
        everyRoute().forEach(Route::stopWaiting);
    }

    /** Reconnects the bootstrap channel and restarts its streams, because its server has stopped responding. */
    void reconnectBootstrap() {
        bootstrap.enterIdle();
        everyRoute().forEach(Route::restartBootstrapStreams);
    }

    /** Cancels the pending connection attempts to leaders. Producers, consumers and workers close their own streams. */
    void close() {
        everyRoute().forEach(Route::close);
    }

    private List<Route> everyRoute() {
        return Stream.concat(all.stream(), coordinators.values().stream()).toList();
    }
}
