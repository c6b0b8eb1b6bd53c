package io.mq.client;

import io.grpc.ManagedChannel;
import io.mq.batch.Partitioner;
import io.mq.proto.Leader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A {@link Route} to each shard's leader, and to those who serve consumers. Calls that belong to no shard go to the first
 * shard's.
 *
 * <p>Confined to the loop, but for {@link #first}.
 */
final class Routes {

    private final ManagedChannel any;
    private final Channels channels;
    private final ClientLoop loop;
    private final Route first;

    /** In the order of the shards. */
    private final List<Route> all = new ArrayList<>();

    /** By the consumers' group, or by their first topic. */
    private final Map<String, Route> homes = new HashMap<>();

    /** The latest that a server has said of the leaders; null before the first. */
    private Leader latest;

    private boolean isKnown;

    /** @param any the channel to whichever server takes the connection */
    Routes(ManagedChannel any, Channels channels, ClientLoop loop) {
        this.any = any;
        this.channels = channels;
        this.loop = loop;
        this.first = new Route(any, channels, loop);
        all.add(first);
    }

    /** The first shard's. Safe for use by any thread. */
    Route first() {
        return first;
    }

    Route of(int shard) {
        while (all.size() <= shard) {
            Route route = new Route(any, channels, loop);
            all.add(route);
            begin(route, all.size() - 1);
        }
        return all.get(shard);
    }

    /**
     * To whoever serves consumers.
     *
     * @param name of their group, or of their first topic where they have none
     */
    Route ofConsumers(String name) {
        return homes.computeIfAbsent(name, home -> {
            Route route = new Route(any, channels, loop);
            begin(route, homeOf(home));
            return route;
        });
    }

    private void begin(Route route, int shard) {
        if (latest != null) {
            tell(route, shard);
        } else if (isKnown) {
            route.known();
        }
    }

    /** The shard whose leader serves them: see {@link Leader#getSpreadsReaders}. */
    private int homeOf(String name) {
        return spreadsReaders() ? Partitioner.homeOf(name, 1 + latest.getOthersCount()) : 0;
    }

    /** Whether consumers are to read at the leaders of their partitions. */
    boolean spreadsReaders() {
        return latest != null && latest.getSpreadsReaders();
    }

    void learn(Leader leader) {
        latest = leader;
        for (int shard = 0; shard < all.size(); shard++) {
            tell(all.get(shard), shard);
        }
        homes.forEach((name, route) -> tell(route, homeOf(name)));
    }

    /** Tells the route its shard's leader, or the first shard's where the server names no other. */
    private void tell(Route route, int shard) {
        boolean isToldOf = shard > 0 && shard <= latest.getOthersCount();
        String nodeId = isToldOf ? latest.getOthers(shard - 1).getNodeId() : latest.getNodeId();
        String address = isToldOf ? latest.getOthers(shard - 1).getGrpcAddress() : latest.getGrpcAddress();
        if (nodeId.isEmpty()) {
            // The former leader may still lead: streams stay there until another one is known.
            route.known();
        } else {
            route.leaderIs(address);
        }
    }

    /** No server will say more of the leaders for now. */
    void known() {
        isKnown = true;
        everyRoute().forEach(Route::known);
    }

    /** Moves all streams away from the server behind the channel {@code any}, which has fallen silent. */
    void leaveAny() {
        any.enterIdle();
        everyRoute().forEach(Route::leaveAny);
    }

    /** Gives back channels that have no streams yet. Open streams are ended by their owners. */
    void close() {
        everyRoute().forEach(Route::close);
    }

    private List<Route> everyRoute() {
        return Stream.concat(all.stream(), homes.values().stream()).toList();
    }
}
