package io.mq.core.delivery;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Tracks partition claims after a change of group coordinator. Each member that rejoins at the new coordinator claims
 * the partitions that it is still reading, so that it can keep them. The coordinator briefly delays assigning the
 * unclaimed partitions, to give their owners time to rejoin too.
 *
 * <p>Not thread-safe; guarded by {@link ConsumerGroups}.
 */
final class RejoinClaims {

    /**
     * The coordinator stops waiting for members when none has rejoined for this long. A short wait is enough, because
     * all members discover a new coordinator at about the same time.
     */
    static final Duration WAIT = Duration.ofSeconds(2);

    /**
     * The longest that the coordinator waits for members to rejoin. Thousands of members may need several seconds, but
     * the partitions of a dead member must be reassigned eventually.
     */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    record Claim(GroupMember member, long generation) {}

    private final Map<Integer, Claim> byPartition = new HashMap<>();

    /** The partitions that no rejoining member has claimed yet, while the coordinator is waiting for members. */
    private final Set<Integer> awaited = new HashSet<>();

    private long waitEndNanos;

    /** Starts waiting for claims on all partitions. Called when the first member rejoins. */
    void awaitAll(int partitions, long nowNanos) {
        IntStream.range(0, partitions).forEach(awaited::add);
        waitEndNanos = nowNanos + WAIT_MAX.toNanos();
    }

    void add(GroupMember member, int partition, long generation) {
        byPartition.merge(
                partition,
                new Claim(member, generation),
                (one, other) -> one.generation > other.generation ? one : other);
        awaited.remove(partition);
    }

    boolean has(int partition) {
        return byPartition.containsKey(partition);
    }

    /** Removes and returns the claim on a partition. */
    Optional<Claim> take(int partition) {
        return Optional.ofNullable(byPartition.remove(partition));
    }

    void withdraw(GroupMember member) {
        byPartition.values().removeIf(claim -> claim.member.equals(member));
    }

    boolean areAwaited() {
        return !awaited.isEmpty();
    }

    /**
     * Stops waiting for members if a timeout has passed.
     *
     * @param lastRejoinNanos the last time that a member of any group rejoined at this node
     * @return whether this call ended the wait
     */
    boolean endWaitIfDue(long nowNanos, long lastRejoinNanos) {
        boolean isDue = areAwaited() && (nowNanos - lastRejoinNanos >= WAIT.toNanos() || nowNanos - waitEndNanos >= 0);
        if (isDue) {
            awaited.clear();
        }
        return isDue;
    }
}
