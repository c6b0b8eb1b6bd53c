package io.mq.core.broker.shard;

import io.mq.core.cluster.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * This node's estimate of which shards can commit. It steers work that any shard could do, so a wrong estimate costs
 * only time or balance.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ShardAvailability {

    public static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

    /** Longer than an election, and than a busy shard takes from one commit to the next. */
    private static final long COMMIT_WAIT_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final List<Shard> shards;
    private final LongSupplier nanoClock;
    private final Set<Integer> probing = ConcurrentHashMap.newKeySet();
    private volatile long probedAllNanos;

    ShardAvailability(List<Shard> shards, LongSupplier nanoClock) {
        this.shards = shards;
        this.nanoClock = nanoClock;
        this.probedAllNanos = nanoClock.getAsLong() - COMMIT_WAIT_NANOS_MAX;
    }

    /** Returns whether a shard has a leader, and commits what this node proposes. */
    public boolean isAvailable(int shard) {
        return hasLeader(shard) && !isOverdue(shard);
    }

    public boolean hasLeader(int shard) {
        Leadership leadership = shards.get(shard).leadership();
        return leadership.isLeading() || leadership.otherLeader().isPresent();
    }

    /** Returns whether a shard has failed to commit for longer than an election takes, while another is available. */
    public boolean isStuck(int shard) {
        return shards.size() > 1 && isOverdue(shard) && shards.stream().anyMatch(other -> isAvailable(other.number()));
    }

    /** Returns the shards that clients should avoid: the unavailable ones, unless that leaves none. */
    public List<Integer> avoided() {
        List<Integer> unavailable = shards.stream()
                .map(Shard::number)
                .filter(shard -> !isAvailable(shard))
                .toList();
        return unavailable.size() == shards.size() ? List.of() : unavailable;
    }

    private boolean isOverdue(int shard) {
        return shards.get(shard).journal().commitWaitNanos() > COMMIT_WAIT_NANOS_MAX;
    }

    /** An avoided shard gets no traffic, so only a probe can show that it has recovered. */
    public void probeWaiting() {
        shards.stream()
                .filter(shard -> shard.journal().commitWaitNanos() > COMMIT_WAIT_NANOS_MAX / 2)
                .forEach(this::probe);
    }

    /** Updates the estimate in the background, for clients that ask this node but publish through others. */
    public void probeAll() {
        long now = nanoClock.getAsLong();
        if (shards.size() > 1 && now - probedAllNanos >= COMMIT_WAIT_NANOS_MAX) {
            probedAllNanos = now;
            shards.forEach(this::probe);
        }
    }

    private void probe(Shard shard) {
        if (probing.add(shard.number())) {
            var _ = shard.barriers().pass().whenComplete((done, failure) -> probing.remove(shard.number()));
        }
    }
}
