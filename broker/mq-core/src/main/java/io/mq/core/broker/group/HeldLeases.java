package io.mq.core.broker.group;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.broker.group.StallDetector.Moment;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.message.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the workers of a queue group that keep renewing a lease without settling it.
 *
 * <p>The age of a lease alone proves nothing, because a slow worker holds its prefetched messages for a long time. This
 * class therefore notes the leases that a worker holds, and follows that set until it is empty. The set of a slow worker
 * keeps shrinking. If one thread of a worker hangs, the set shrinks to that thread's messages and then stays the same.
 *
 * <p>Not thread-safe.
 */
final class HeldLeases {
    /** Only a partition's oldest leases are followed, which bounds the time under the backlog's lock. */
    private static final int PER_PARTITION_MAX = 256;

    /** Bounds the memory that one observation of a group with many partitions needs. */
    private static final int PER_GROUP_MAX = 16_384;

    private Map<String, Holding> byConsumer = Map.of();

    record Held(PartitionId partition, Item item) {
        Lease lease() {
            return item.lease().orElseThrow();
        }

        /** Identifies the delivery. Messages that were leased together share their random lease id. */
        private long id() {
            return lease().id() + item.offset();
        }
    }

    /** The leases that a worker has held since a moment, without settling any of them. */
    static final class Holding {
        final Held oldest;
        final Moment since;
        private final long[] sortedIds;

        private Holding(List<Held> leases, Moment since) {
            this.oldest = leases.stream()
                    .min(Comparator.comparingLong(held -> held.item.appendedAt()))
                    .orElseThrow();
            this.since = since;
            this.sortedIds = leases.stream().mapToLong(Held::id).sorted().toArray();
        }

        private Holding next(List<Held> leases, Moment now) {
            List<Held> kept = leases.stream()
                    .filter(held -> Arrays.binarySearch(sortedIds, held.id()) >= 0)
                    .toList();
            return kept.size() == sortedIds.length ? this : new Holding(kept.isEmpty() ? leases : kept, now);
        }

        private boolean continuesIn(Backlog backlog, Moment now) {
            return backlog.items()
                    .find(oldest.item.offset())
                    .filter(item -> isLive(item, now) && item.lease().equals(oldest.item.lease()))
                    .isPresent();
        }
    }

    /** An expired lease keeps its status until the next lease command, which an abandoned group never gets. */
    private static boolean isLive(Item item, Moment now) {
        return item.status() == Status.LEASED && item.time() > now.time().toEpochMilli();
    }

    void observe(List<Backlog> backlogs, Moment now) {
        int leasesMax = Math.min(PER_PARTITION_MAX, 1 + PER_GROUP_MAX / (1 + backlogs.size()));
        Map<String, List<Held>> leases = new HashMap<>();
        for (Backlog backlog : backlogs) {
            backlog.items().list(Status.LEASED, 0, leasesMax).stream()
                    .filter(item -> isLive(item, now))
                    .map(item -> new Held(backlog.id().partition(), item))
                    .forEach(held -> leases.computeIfAbsent(held.lease().consumerId(), id -> new ArrayList<>())
                            .add(held));
        }
        Map<String, Holding> latest = new HashMap<>();
        leases.forEach((consumer, held) -> {
            Holding before = byConsumer.get(consumer);
            latest.put(consumer, before == null ? new Holding(held, now) : before.next(held, now));
        });
        byConsumer = latest;
    }

    /** Returns the longest holding in the given backlogs that has outlasted both the threshold and its lease duration. */
    Optional<Holding> findOverdue(List<Backlog> backlogs, Duration threshold, Moment now) {
        return byConsumer.values().stream()
                .filter(holding -> now.isAtLeastAfter(threshold, holding.since)
                        && now.isAtLeastAfter(
                                Duration.ofMillis(holding.oldest.lease().millis()), holding.since))
                .sorted(Comparator.comparing(holding -> holding.since.time()))
                .filter(holding -> backlogs.stream()
                        .anyMatch(backlog -> backlog.id().partition().equals(holding.oldest.partition)
                                && holding.continuesIn(backlog, now)))
                .findFirst();
    }
}
