package io.mq.core.broker.group;

import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.broker.group.StallDetector.Moment;
import io.mq.core.broker.shard.Shards;
import io.mq.core.delivery.LagScanner;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.overview.Stall;
import io.mq.core.overview.Stall.Cause;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the partitions of a log group in which a message waits and the committed offset does not move. A member may
 * work through a backlog one partition at a time, so time does not count while it catches up in another partition.
 */
final class LogProgress implements StallDetector.Progress {
    /** One restart is normal, so it takes joins before this many observations to call it a crash loop. */
    private static final int REJOINS_MIN = 2;

    private final Shards shards;
    private final LagScanner scanner;
    private final Duration threshold;

    private Map<PartitionId, Mark> marks = Map.of();

    /** When each member was last seen to have committed. */
    private final Map<String, Moment> lastCommits = new HashMap<>();

    /** The last join of each topic, until it is as old as the threshold. */
    private final Map<String, Moment> recentJoins = new ConcurrentHashMap<>();

    /**
     * A partition at the last observation.
     *
     * @param isBehind whether a message had been waiting since the observation before
     * @param since when the standstill began; null if no message was waiting
     * @param lastJoin null if no member had joined the topic recently
     * @param rejoins how many observations of the standstill found a new join, without a long pause between them
     */
    private record Mark(long committed, long end, boolean isBehind, Moment since, Moment lastJoin, int rejoins) {}

    private record Reading(Topic topic, GroupPartition partition) {
        PartitionId id() {
            return topic.partition(partition.partition());
        }

        long committed() {
            return partition.committed().orElse(0);
        }

        long next() {
            return partition.end() - partition.lag();
        }

        String owner() {
            return partition.owner().orElse("");
        }
    }

    LogProgress(Shards shards, LagScanner scanner, Duration threshold) {
        this.shards = shards;
        this.scanner = scanner;
        this.threshold = threshold;
    }

    @Override
    public void joined(String topic, Moment now) {
        recentJoins.put(topic, now);
    }

    /** Returns the partitions of the topics that have members or were joined recently. */
    private List<Reading> read(GroupDescription group) {
        Set<String> subscribed = group.topicsWithMembers();
        return group.partitions().stream()
                .filter(partition ->
                        subscribed.contains(partition.topic()) || recentJoins.containsKey(partition.topic()))
                .flatMap(partition ->
                        shards.state().topic(partition.topic()).map(topic -> new Reading(topic, partition)).stream())
                .toList();
    }

    @Override
    public void observe(GroupDescription group, Moment now) {
        recentJoins.values().removeIf(join -> now.isAtLeastAfter(threshold, join));
        List<Reading> readings = read(group);
        Set<String> owners = new HashSet<>();
        Set<String> catchingUp = new HashSet<>();
        for (Reading reading : readings) {
            Mark before = marks.get(reading.id());
            owners.add(reading.owner());
            if (before != null
                    && before.committed != reading.committed()
                    && !reading.owner().isEmpty()) {
                lastCommits.put(reading.owner(), now);
                if (before.isBehind || reading.next() < before.end) {
                    catchingUp.add(reading.owner());
                }
            }
        }
        lastCommits.keySet().retainAll(owners);
        Map<PartitionId, Mark> latest = new HashMap<>();
        for (Reading reading : readings) {
            latest.put(reading.id(), mark(group, reading, catchingUp.contains(reading.owner()), now));
        }
        marks = latest;
    }

    private Mark mark(GroupDescription group, Reading reading, boolean isOwnerCatchingUp, Moment now) {
        Mark before = marks.get(reading.id());
        boolean isWaiting = reading.partition.lag() > 0
                && (group.settings().filter().isEmpty()
                        || scanner.hasFound(group.group(), reading.id(), reading.next()));
        Moment since = isWaiting ? now : null;
        Moment lastJoin = recentJoins.get(reading.topic.name());
        int rejoins = 0;
        if (isWaiting && !isOwnerCatchingUp && standsStill(reading, before)) {
            since = before.since;
            if (lastJoin != null) {
                rejoins = before.rejoins + (lastJoin.equals(before.lastJoin) ? 0 : 1);
            }
            // If the waiting messages have expired, the member has nothing to commit.
            scanner.watch(group.group(), reading.id(), reading.next());
        }
        return new Mark(
                reading.committed(),
                reading.partition.end(),
                before != null && reading.next() < before.end,
                since,
                lastJoin,
                rejoins);
    }

    private static boolean standsStill(Reading reading, Mark mark) {
        return mark != null && mark.since != null && mark.committed == reading.committed();
    }

    @Override
    public Stream<Stall> stalls(GroupDescription group, Moment now) {
        Set<String> subscribed = group.topicsWithMembers();
        return read(group).stream()
                .filter(reading -> subscribed.contains(reading.topic.name()) || keepsReconnecting(reading))
                .flatMap(reading -> findStall(group.group(), reading, now).stream());
    }

    private boolean keepsReconnecting(Reading reading) {
        Mark mark = marks.get(reading.id());
        return mark != null && mark.rejoins >= REJOINS_MIN;
    }

    private Optional<Stall> findStall(String group, Reading reading, Moment now) {
        Mark mark = marks.get(reading.id());
        if (!standsStill(reading, mark)
                || !now.isAtLeastAfter(threshold, mark.since)
                || !scanner.hasFound(group, reading.id(), reading.next())) {
            return Optional.empty();
        }
        return Optional.of(new Stall(
                cause(group, reading, now),
                reading.topic.name(),
                reading.partition.partition(),
                reading.next(),
                reading.owner(),
                reading.partition.lag(),
                mark.since.time()));
    }

    private Cause cause(String group, Reading reading, Moment now) {
        if (shards.of(reading.topic, reading.partition.partition())
                .state()
                .transactions()
                .hasPreparedOffset(group, reading.id())) {
            return Cause.PREPARED_TRANSACTION;
        }
        if (keepsReconnecting(reading)) {
            return Cause.RECONNECTING;
        }
        if (reading.owner().isEmpty()) {
            return Cause.UNASSIGNED;
        }
        Moment lastCommit = lastCommits.get(reading.owner());
        return lastCommit == null || now.isAtLeastAfter(threshold, lastCommit)
                ? Cause.NOT_COMMITTING
                : Cause.PARTITION_STUCK;
    }
}
