package io.mq.core.broker.group;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.delivery.DeliveryRole;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.SubscriptionAdmission;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.error.BrokerException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides which consumers this node may serve. A group member is accepted only if this node is the group's coordinator.
 * Each group maps to one shard, and that shard's leader is the coordinator. A fetch session only reads partitions, so
 * it is accepted if this node's replicas are up to date.
 *
 * <p>When this node loses the leadership of a shard, it ends the affected subscriptions, so that the consumers
 * reconnect to the new leader.
 *
 * <p>Thread-safe.
 */
public final class ConsumerAdmission implements SubscriptionAdmission {

    private static final Logger LOG = System.getLogger(ConsumerAdmission.class.getName());

    private static final String NOT_LEADING = "this node is not the leader; retry";

    /**
     * After becoming a shard's leader, this node waits at most this long for all its replicas to catch up, and then
     * accepts consumers. Without a limit, one stalled shard would block delivery from the other shards.
     */
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(2);

    /**
     * How long this node keeps serving consumers from a replica that has no known leader. A normal election is faster
     * than this. After this time, the node is probably cut off from the leader, and the replica may be stale.
     */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(4);

    private final Shards shards;
    private final LongSupplier nanoClock;

    /**
     * Maps each shard without a known leader to the time when the leader was lost. Writes are guarded by {@code this}.
     */
    private final Map<Integer, Long> leaderlessSince = new ConcurrentHashMap<>();

    /**
     * Maps each shard whose groups this node coordinates to the time when it began to. Writes are guarded by {@code this}.
     */
    private final Map<Integer, Long> coordinatingSince = new ConcurrentHashMap<>();

    public ConsumerAdmission(Shards shards, LongSupplier nanoClock) {
        this.shards = shards;
        this.nanoClock = nanoClock;
    }

    @Override
    public Optional<BrokerException> refusal(SubscribeRequest request) {
        if (!(request.role() instanceof DeliveryRole.FetchServing fetchServing)) {
            return refusalAsCoordinator(request.routingKey());
        }
        if (fetchServing.shard().isEmpty()) {
            return unless(
                    areReplicasCurrent(),
                    "this node lags, or is not in contact with the leaders of all shards; use another node");
        }
        Shard shard = shards.all().get(fetchServing.shard().getAsInt());
        return unless(shard.leadership().isLeading(), NOT_LEADING);
    }

    /**
     * Returns the error with which to reject a consumer, or empty if this node is the consumer's coordinator.
     *
     * @param name the group name, or the topic name for a consumer without a group
     */
    public Optional<BrokerException> refusalAsCoordinator(String name) {
        return unless(coordinatorSinceNanos(name).isPresent(), NOT_LEADING);
    }

    /** Returns when this node became a group's coordinator, or empty if another node is the coordinator. */
    public Optional<Long> coordinatorSinceNanos(String name) {
        return coordinatorSinceNanos(shards.coordinatorShard(name));
    }

    Optional<Long> coordinatorSinceNanos(Shard shard) {
        return Optional.ofNullable(coordinatingSince.get(shard.number()));
    }

    private static Optional<BrokerException> unless(boolean isServed, String text) {
        return isServed ? Optional.empty() : Optional.of(BrokerException.notLeading(text));
    }

    /** Returns whether all of this node's replicas appear to be keeping up with their leaders. */
    boolean areReplicasCurrent() {
        long now = nanoClock.getAsLong();
        return shards.areLoaded()
                && !shards.catalog().leadership().isLagging()
                && shards.all().stream()
                        .allMatch(shard ->
                                shard.journal().isHealthy() && !shard.state().isStalled())
                && leaderlessSince.values().stream().allMatch(since -> now - since < LEADERLESS_MAX.toNanos());
    }

    /**
     * Starts tracking leader changes.
     *
     * @param subscriptions the subscriptions to check whenever this node loses leadership of a shard
     */
    public void watchLeadership(Subscriptions subscriptions) {
        for (Shard shard : shards.all()) {
            shard.leadership().onChange(() -> changed(shard, subscriptions));
            changed(shard, subscriptions);
        }
    }

    /** Handles a leader change. Synchronized so that two changes in quick succession take effect in order. */
    private synchronized void changed(Shard shard, Subscriptions subscriptions) {
        if (shard.leadership().isLeading() || shard.leadership().otherLeader().isPresent()) {
            leaderlessSince.remove(shard.number());
        } else {
            leaderlessSince.putIfAbsent(shard.number(), nanoClock.getAsLong());
        }
        if (!shard.leadership().isLeading()) {
            coordinatingSince.remove(shard.number());
            subscriptions.endRedirected();
        } else if (shards.count() == 1) {
            open(shard, null);
        } else {
            // This node has become a group coordinator. Catch up with all shards before accepting consumers, because
            // this node's replicas of the other shards may still lack the groups' latest offset commits.
            var _ = shards.caughtUp()
                    .orTimeout(CATCH_UP_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, failure) -> open(shard, failure));
        }
    }

    private synchronized void open(Shard shard, Throwable failure) {
        if (failure != null) {
            LOG.log(Level.INFO, "Serving consumers although not all shards have responded: {0}", failure.toString());
        }
        if (shard.leadership().isLeading()) {
            coordinatingSince.putIfAbsent(shard.number(), nanoClock.getAsLong());
        }
    }
}
