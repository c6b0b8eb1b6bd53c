package io.mq.core.delivery;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The partitions that members had when they lost their group's home. A new home leaves each with its reader, and hands out none
 * for a moment, in which the other members may come with theirs.
 *
 * <p>Not thread-safe; {@link ConsumerGroups} guards it.
 */
final class Claims {

    /** Members learn of a new home at about the same time: one that has not come so long after the last other is gone. */
    static final Duration WAIT = Duration.ofSeconds(2);

    /** Thousands of members take their time to come, but the partitions of one that is gone must not rest for ever. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    record Claim(GroupMember member, long generation) {}

    private final Map<Integer, Claim> byPartition = new HashMap<>();

    /** Partitions that nobody has claimed while members are waited for. */
    private final Set<Integer> awaited = new HashSet<>();

    private long waitEndNanos;

    /** The first member that comes back has others waited for. */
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

    /** A claim counts once. */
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
     * @param lastRejoinNanos when a member of any group last came back to this node
     * @return whether the wait has ended by this
     */
    boolean endWaitIfDue(long nowNanos, long lastRejoinNanos) {
        boolean isDue = areAwaited() && (nowNanos - lastRejoinNanos >= WAIT.toNanos() || nowNanos - waitEndNanos >= 0);
        if (isDue) {
            awaited.clear();
        }
        return isDue;
    }
}
