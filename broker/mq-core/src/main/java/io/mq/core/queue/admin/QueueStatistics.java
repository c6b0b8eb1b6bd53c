package io.mq.core.queue.admin;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.backlog.Status;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.PartitionStalls;
import io.mq.core.queue.context.QueueContext;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The statistics of a queue group in one topic.
 *
 * @param counts the current number of ready, leased, delayed, blocked, parked, prepared and dead messages, and the
 *     cumulative number of done, filtered, expired, removed and skipped messages
 * @param oldestAge the age of the oldest message that is neither done nor dead; zero if there is none
 * @param stateBytes the heap that the group's state uses on each node
 * @param deadDeleted the dead messages that left the group because their dead letters were deleted
 * @param pauses human-readable reasons why partitions are paused; a long list is shortened
 */
public record QueueStatistics(
        String topic,
        Map<DeliveryState, Long> counts,
        Duration oldestAge,
        long stateBytes,
        long attemptsEndedByTimeLimit,
        long deadDeleted,
        RedriveProgress redrive,
        int pausedPartitions,
        List<String> pauses) {
    public static final List<DeliveryState> UNSETTLED = List.of(
            DeliveryState.READY,
            DeliveryState.LEASED,
            DeliveryState.DELAYED,
            DeliveryState.BLOCKED,
            DeliveryState.PARKED,
            DeliveryState.PREPARED);

    /** The final states, whose counts are cumulative since the group started. */
    public static final List<DeliveryState> FINAL_STATES = List.of(
            DeliveryState.DONE,
            DeliveryState.FILTERED,
            DeliveryState.EXPIRED,
            DeliveryState.REMOVED,
            DeliveryState.SKIPPED);

    public long count(DeliveryState state) {
        return counts.getOrDefault(state, 0L);
    }

    public static QueueStatistics of(QueueContext context, String group, Topic topic) {
        List<Backlog> backlogs = context.state().backlogs(group, topic);
        Map<DeliveryState, Long> counts = new EnumMap<>(DeliveryState.class);
        backlogs.forEach(
                backlog -> countsOf(context, backlog).forEach((state, count) -> counts.merge(state, count, Long::sum)));
        long now = context.now();
        long oldest = backlogs.stream()
                .flatMap(backlog -> backlog.items().oldest().stream())
                .mapToLong(Item::appendedAt)
                .reduce(now, Math::min);
        List<String> pauses = backlogs.stream()
                .flatMap(backlog -> PartitionStalls.of(context, topic, backlog).stream())
                .toList();
        return new QueueStatistics(
                topic.name(),
                counts,
                Duration.ofMillis(now - oldest),
                backlogs.stream()
                        .mapToLong(backlog -> backlog.footprint().used())
                        .sum(),
                backlogs.stream().mapToLong(Backlog::attemptsEndedByTimeLimit).sum(),
                backlogs.stream()
                        .mapToLong(backlog -> backlog.total(DeliveryState.DEAD))
                        .sum(),
                backlogs.stream().map(Backlog::redriveProgress).reduce(RedriveProgress.NONE, RedriveProgress::plus),
                pauses.size(),
                PartitionStalls.abridged(topic, pauses));
    }

    public static Map<DeliveryState, Long> countsOf(QueueContext context, Backlog backlog) {
        return backlog.withLock(() -> {
            Map<DeliveryState, Long> counts = new EnumMap<>(DeliveryState.class);
            long leftInLog =
                    backlog.countUnreadBelow(context.intake().bypassed(backlog).frontier());
            counts.put(DeliveryState.BLOCKED, leftInLog);
            counts.put(DeliveryState.READY, context.intake().unread(backlog.id(), backlog.countRead() + leftInLog));
            for (Status status : Status.values()) {
                counts.merge(status.deliveryState(), backlog.countMessages(status), Long::sum);
            }
            FINAL_STATES.forEach(end -> counts.put(end, backlog.total(end)));
            counts.put(DeliveryState.SKIPPED, backlog.countSkips());
            return counts;
        });
    }
}
