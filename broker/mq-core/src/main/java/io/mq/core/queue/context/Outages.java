package io.mq.core.queue.context;

import io.mq.core.backlog.LeaseTimes;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Kind;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Tracks when workers were last unable to renew through no fault of their own: this node was starting, stopping or
 * paused, or a shard had no leader or could not commit. Lease commands carry that time, and {@link LeaseTimes}
 * extends the leases.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Outages {
    /** A commit or a gap between ticks that takes longer is an outage. Both normally take a fraction of a second. */
    private static final long STALL_NANOS = Duration.ofSeconds(3).toNanos();

    /** A listener that never starts must not stop the expiry of leases. */
    private static final long START_NANOS_MAX = Duration.ofMinutes(2).toNanos();

    private static final Set<Kind> CANNOT_COMMIT =
            Set.of(Kind.UNAVAILABLE, Kind.OUTCOME_UNKNOWN, Kind.RESOURCE_EXHAUSTED);

    private final List<ShardState> shards;
    private final IntPredicate hasLeader;
    private final ToIntFunction<String> coordinatorShard;
    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private long tickNanos;

    /** Null while clients can connect. */
    private BooleanSupplier awaitedListeners;

    private static final class ShardState {
        long resumedAt;
        int pendingCommands;
        long progressNanos;
    }

    public Outages(
            int shards,
            IntPredicate hasLeader,
            ToIntFunction<String> coordinatorShard,
            InstantSource clock,
            LongSupplier nanoClock) {
        this.shards =
                IntStream.range(0, shards).mapToObj(number -> new ShardState()).toList();
        this.hasLeader = hasLeader;
        this.coordinatorShard = coordinatorShard;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.tickNanos = nanoClock.getAsLong();
        interruptedAll();
    }

    /** Makes the outage of the node's start last until clients can connect. */
    public synchronized void awaitListeners(BooleanSupplier areOpen) {
        long startNanos = nanoClock.getAsLong();
        awaitedListeners = () -> areOpen.getAsBoolean() || nanoClock.getAsLong() - startNanos > START_NANOS_MAX;
    }

    /** Begins the outage of a shutdown, which may take longer than a lease. */
    public synchronized void listenersClosed() {
        awaitedListeners = () -> false;
    }

    /** Must be called several times a second. */
    public synchronized void tick() {
        long nowNanos = nanoClock.getAsLong();
        if (awaitedListeners != null || nowNanos - tickNanos > STALL_NANOS) {
            interruptedAll();
        }
        if (awaitedListeners != null && awaitedListeners.getAsBoolean()) {
            awaitedListeners = null;
        }
        tickNanos = nowNanos;
    }

    /** Records that a shard was out of service until now. */
    public synchronized void interrupted(int shard) {
        shards.get(shard).resumedAt = clock.millis();
    }

    private void interruptedAll() {
        IntStream.range(0, shards.size()).forEach(this::interrupted);
    }

    /** Watches a command that takes the same path as renewals. */
    <R> CompletableFuture<R> watch(int shard, CompletableFuture<R> command) {
        submitted(shards.get(shard));
        var _ = command.whenComplete((result, failure) -> completed(shard, failure));
        return command;
    }

    private synchronized void submitted(ShardState state) {
        if (state.pendingCommands++ == 0) {
            state.progressNanos = nanoClock.getAsLong();
        }
    }

    private synchronized void completed(int shard, Throwable failure) {
        boolean isRefused = failure != null
                && Failures.cause(failure) instanceof BrokerException e
                && CANNOT_COMMIT.contains(e.reason().kind());
        if (isRefused || isStalled(shard)) {
            interrupted(shard);
        }
        shards.get(shard).pendingCommands--;
        shards.get(shard).progressNanos = nanoClock.getAsLong();
    }

    private synchronized boolean isStalled(int shard) {
        ShardState state = shards.get(shard);
        return awaitedListeners != null
                || (state.pendingCommands > 0 && nanoClock.getAsLong() - state.progressNanos > STALL_NANOS);
    }

    /** Returns whether workers cannot renew now. They need the partition's shard and the group's coordinator. */
    public boolean isOngoing(Topic topic, QueueId queue) {
        int shard = topic.shardOf(queue.partition().partition());
        return isStalled(shard)
                || !hasLeader.test(shard)
                || !hasLeader.test(coordinatorShard.applyAsInt(queue.group()));
    }

    /** Returns when the last outage ended, the current time during one, or 0 if it is too long ago to matter. */
    long resumedAt(Topic topic, QueueId queue) {
        return isOngoing(topic, queue)
                ? clock.millis()
                : Math.max(
                        resumedAt(topic.shardOf(queue.partition().partition())),
                        resumedAt(coordinatorShard.applyAsInt(queue.group())));
    }

    private synchronized long resumedAt(int shard) {
        // After a pause, a dispatcher may run before the next tick.
        tick();
        ShardState state = shards.get(shard);
        long now = clock.millis();
        state.resumedAt = now - state.resumedAt < LeaseTimes.GRACE_MILLIS_MAX ? Math.min(state.resumedAt, now) : 0;
        return state.resumedAt;
    }
}
