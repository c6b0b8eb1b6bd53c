package io.mq.core.broker.group;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.group.TrackIdleGroupsCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps the shards' {@link IdleTimes} up to date. Only a group's coordinator declares it idle, and any node that serves
 * a request for the group declares it active again. Every delay or failure makes an idle time shorter than the truth.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GroupActivity {

    /** Relates a shard's stored service time to the monotonic clock, during the term that began at {@code termNanos}. */
    private record Anchor(long termNanos, long serviceMillis, long nanos) {}

    private final Shards shards;
    private final ConsumerAdmission admission;
    private final LongSupplier nanoClock;
    private final Map<Integer, Anchor> anchors = new ConcurrentHashMap<>();

    /** The groups that clients have used since the last review, or whose use is not stored yet. */
    private final Set<String> used = ConcurrentHashMap.newKeySet();

    /** The groups whose use is being stored. */
    private final Set<String> storing = ConcurrentHashMap.newKeySet();

    public GroupActivity(Shards shards, ConsumerAdmission admission, LongSupplier nanoClock) {
        this.shards = shards;
        this.admission = admission;
        this.nanoClock = nanoClock;
    }

    /** Records a join, receive, commit or other change. Call this before the request takes effect. */
    public void used(String group) {
        Shard shard = shards.coordinatorShard(group);
        boolean wasIdle = shard.state().idleTimes().findSinceMillis(group).isPresent();
        if (!used.contains(group) && (wasIdle || shards.state().hasGroup(group))) {
            used.add(group);
        }
        if (wasIdle && storing.add(group)) {
            // After a failure, the next review tries again.
            var _ = storeActive(shard, List.of(group)).whenComplete((done, failure) -> storing.remove(group));
        }
    }

    /** Returns for how long at least the group has been idle, or empty if it may be active. */
    Optional<Duration> idleTime(String group) {
        Shard shard = shards.coordinatorShard(group);
        long now = serviceMillis(shard, nanoClock.getAsLong());
        return used.contains(group)
                ? Optional.empty()
                : shard.state()
                        .idleTimes()
                        .findSinceMillis(group)
                        .map(since -> Duration.ofMillis(Math.max(0, now - since)));
    }

    /** Returns whether this node has coordinated the shard's groups for a time without a break. */
    boolean hasCoordinated(Shard shard, Duration time) {
        return admission
                .coordinatorSinceNanos(shard)
                .filter(since -> nanoClock.getAsLong() - since >= time.toNanos())
                .isPresent();
    }

    private long serviceMillis(Shard shard, long nanos) {
        long stored = shard.state().idleTimes().serviceMillis();
        return stored
                + findAnchor(shard, stored)
                        .map(anchor -> TimeUnit.NANOSECONDS.toMillis(nanos - anchor.nanos))
                        .orElse(0L);
    }

    private Optional<Anchor> findAnchor(Shard shard, long storedMillis) {
        return Optional.ofNullable(anchors.get(shard.number()))
                .filter(anchor -> anchor.serviceMillis == storedMillis
                        && admission.coordinatorSinceNanos(shard).equals(Optional.of(anchor.termNanos)));
    }

    /**
     * Stores what has changed for the groups of a shard. Reviews of one shard must not overlap.
     *
     * @param isInUse tests at the coordinator whether a group is active even without requests
     * @param step how much service time may stay unstored, and thus be lost at a restart or an election
     */
    CompletableFuture<Void> review(Shard shard, Predicate<String> isInUse, Duration step) {
        Set<String> stored = shard.state().idleTimes().groups();
        Predicate<String> isOfShard = group -> shards.coordinatorShard(group).number() == shard.number();
        Set<String> recent = used.stream().filter(isOfShard).collect(Collectors.toSet());
        recent.stream().filter(group -> !stored.contains(group)).forEach(used::remove);
        Optional<Long> term = admission.coordinatorSinceNanos(shard);
        if (term.isEmpty() || !shards.areLoaded()) {
            return storeActive(shard, recent.stream().filter(stored::contains).toList());
        }
        Set<String> idle = shards.state().groups();
        idle.removeIf(isOfShard.negate().or(recent::contains).or(isInUse));
        List<String> active =
                stored.stream().filter(group -> !idle.contains(group)).toList();
        List<String> added =
                idle.stream().filter(group -> !stored.contains(group)).toList();
        return storeActive(shard, active)
                .thenCompose(done -> Chunks.inTurn(
                        added,
                        TrackIdleGroupsCommand.GROUPS_MAX,
                        some -> advance(shard, term.get(), some, Duration.ZERO)))
                .thenCompose(done -> idle.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : advance(shard, term.get(), List.of(), step));
    }

    private static CompletableFuture<Void> storeActive(Shard shard, List<String> groups) {
        return Chunks.inTurn(
                groups,
                TrackIdleGroupsCommand.GROUPS_MAX,
                some -> shard.journal().submit(TrackIdleGroupsCommand.ofActive(some)));
    }

    private CompletableFuture<Void> advance(Shard shard, long term, List<String> idle, Duration step) {
        long nanos = nanoClock.getAsLong();
        long from = shard.state().idleTimes().serviceMillis();
        if (findAnchor(shard, from).isEmpty()) {
            anchors.put(shard.number(), new Anchor(term, from, nanos));
        }
        long to = serviceMillis(shard, nanos);
        if (to - from < step.toMillis()) {
            return CompletableFuture.completedFuture(null);
        }
        return shard.journal()
                .submit(new TrackIdleGroupsCommand(from, to, idle, List.of()))
                .thenAccept(isApplied -> {
                    if (isApplied) {
                        anchors.put(shard.number(), new Anchor(term, to, nanos));
                    }
                });
    }
}
