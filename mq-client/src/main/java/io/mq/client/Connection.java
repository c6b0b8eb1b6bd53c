package io.mq.client;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * What a client's parts share: where calls go, the loop on which they run, and where the application's code runs.
 *
 * @param any the channel to whichever server takes the connection
 * @param routes to the shards' leaders
 * @param route where calls go
 * @param watch finds the leader; started by the first stream, since single calls can go by any server
 * @param deadline of a unary call, and of a stream's first answer
 */
record Connection(
        ManagedChannel any,
        Routes routes,
        Route route,
        LeaderWatch watch,
        CallOptions options,
        ClientLoop loop,
        Callbacks callbacks,
        Duration deadline,
        RandomGenerator random) {

    private static final Duration RECONNECT_FIRST = Duration.ofMillis(50);

    /** The longest pause between two attempts to connect. */
    private static final Duration RECONNECT_MAX = Duration.ofSeconds(2);

    ManagedChannel channel() {
        return route.channel();
    }

    /** The same connection with calls to this shard's leader. To be called on the loop. */
    Connection forShard(int shard) {
        return new Connection(any, routes, routes.of(shard), watch, options, loop, callbacks, deadline, random);
    }

    /** The same connection with calls to whoever serves these consumers. Waits for the loop. */
    Connection forConsumers(String name) {
        CompletableFuture<Route> found = new CompletableFuture<>();
        loop.execute(() -> found.complete(routes.ofConsumers(name)));
        Route home = Waiting.on(found, deadline, "find out who serves the consumer");
        return new Connection(any, routes, home, watch, options, loop, callbacks, deadline, random);
    }

    boolean isClosed() {
        return any.isShutdown();
    }

    /**
     * Lets the channel connect at once. The caller has waited between attempts, so the channel need not do so as well.
     */
    void wake() {
        any.resetConnectBackoff();
    }

    CallOptions streamOptions() {
        return options.withExecutor(loop);
    }

    /** Options of a call that waits for a connection until its deadline. */
    CallOptions unaryOptions() {
        return options.withExecutor(loop)
                .withWaitForReady()
                .withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    }

    Backoff backoff() {
        return backoff(random);
    }

    static Backoff backoff(RandomGenerator random) {
        return new Backoff(RECONNECT_FIRST, RECONNECT_MAX, random);
    }

    /** Stops connecting to leaders. To be called on the loop. */
    void close() {
        watch.close();
        routes.close();
    }
}
