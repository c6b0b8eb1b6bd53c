package io.mq.core.broker;

import io.mq.core.command.Levels;
import io.mq.core.delivery.Duty;
import io.mq.core.delivery.ReaderHomes;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.error.BrokerException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Takes members where this node leads their home's shard, and feeds where it has the messages as soon as they are stored. The
 * readers of a node that stops leading are to find the one that does.
 *
 * <p>Safe for use by any thread.
 */
final class GroupHomes implements ReaderHomes {

    private static final Logger LOG = System.getLogger(GroupHomes.class.getName());

    private static final String NOT_LEADING = "this node does not lead, or no longer; call again";

    /** A shard that commits nothing for so long must not keep the others' messages from their readers. */
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(2);

    /** Longer than an election takes: a replica without a leader for so long may be cut off from one that the others have. */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(4);

    private final Shards shards;
    private final LongSupplier nanoClock;

    /** Since when this node knows of no leader, by the shard's number; changed under {@code this}. */
    private final Map<Integer, Long> leaderlessSince = new ConcurrentHashMap<>();

    /** By the shard's number, whether readers are taken; changed under {@code this}. */
    private final AtomicReferenceArray<Boolean> isOpen;

    GroupHomes(Shards shards, LongSupplier nanoClock) {
        this.shards = shards;
        this.nanoClock = nanoClock;
        this.isOpen = new AtomicReferenceArray<>(shards.count());
    }

    @Override
    public Optional<BrokerException> refusal(SubscribeRequest request) {
        if (!(request.duty() instanceof Duty.Feeding feeding)) {
            return refusalOfHome(request.home());
        }
        if (feeding.shard().isEmpty()) {
            return unless(followsAll(), "this node does not hear from the leaders of all shards; call another");
        }
        Shard shard = shards.all().get(feeding.shard().getAsInt());
        return unless(shard.leadership().isLeading(), NOT_LEADING)
                .or(() -> unless(
                        shard.hasLevel(Levels.GENERATIONS),
                        "shards are read by themselves once the upgrade has ended; call again then"));
    }

    /** @param name of a group, or of the topic of who reads alone */
    Optional<BrokerException> refusalOfHome(String name) {
        return unless(Boolean.TRUE.equals(isOpen.get(shards.home(name).number())), NOT_LEADING);
    }

    private static Optional<BrokerException> unless(boolean isServed, String text) {
        return isServed ? Optional.empty() : Optional.of(BrokerException.notLeading(text));
    }

    /** Whether this node's replicas of all shards get what their leaders store, as far as it can tell. */
    boolean followsAll() {
        long now = nanoClock.getAsLong();
        return shards.haveLevel(Levels.SCALE_OUT)
                && shards.all().stream()
                        .allMatch(shard ->
                                shard.journal().isHealthy() && !shard.state().isStalled())
                && leaderlessSince.values().stream().allMatch(since -> now - since < LEADERLESS_MAX.toNanos());
    }

    /** @param subscriptions that ask for these homes */
    void follow(Subscriptions subscriptions) {
        for (Shard shard : shards.all()) {
            shard.leadership().onChange(() -> changed(shard, subscriptions));
            changed(shard, subscriptions);
        }
    }

    /** Synchronized, so that two changes of leadership in quick succession take effect in their order. */
    private synchronized void changed(Shard shard, Subscriptions subscriptions) {
        if (shard.leadership().isLeading() || shard.leadership().otherLeader().isPresent()) {
            leaderlessSince.remove(shard.number());
        } else {
            leaderlessSince.putIfAbsent(shard.number(), nanoClock.getAsLong());
        }
        if (!shard.leadership().isLeading()) {
            isOpen.set(shard.number(), false);
            subscriptions.endElsewhere();
        } else if (shards.count() == 1) {
            isOpen.set(shard.number(), true);
        } else {
            // What groups have committed in the other shards may not have reached this node yet.
            var unused = shards.caughtUp()
                    .orTimeout(CATCH_UP_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, failure) -> open(shard, failure));
        }
    }

    private synchronized void open(Shard shard, Throwable failure) {
        if (failure != null) {
            LOG.log(Level.INFO, "Consumers are served although not all shards have answered: {0}", failure.toString());
        }
        isOpen.set(shard.number(), shard.leadership().isLeading());
    }
}
