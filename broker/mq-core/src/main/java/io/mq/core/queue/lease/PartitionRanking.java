package io.mq.core.queue.lease;

import io.mq.batch.Priority;
import io.mq.core.message.QueueId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Keeps the priority order across the partitions of a topic, during one step of a dispatcher. The partitions take their
 * turns from the most urgent one down. While no partition has been added, the ranking restricts nothing.
 */
final class PartitionRanking {
    private final Map<QueueId, Integer> priorities = new HashMap<>();

    /** The priorities of the partitions that have not had their turn. */
    private final Queue<Integer> later = new PriorityQueue<>(1, Comparator.reverseOrder());

    private final Map<Member, Integer> awaited = new HashMap<>();
    private int awaitedByAll = Priority.NONE;
    private int current = Priority.NONE;

    /** @param priority the highest that the partition may have to offer */
    void add(QueueId queue, int priority) {
        priorities.put(queue, priority);
        later.add(priority);
    }

    Comparator<QueueId> order() {
        return Comparator.comparingInt(queue -> -priorities.getOrDefault(queue, Priority.NONE));
    }

    void beginTurn(QueueId queue) {
        current = priorities.getOrDefault(queue, Priority.NONE);
        later.remove(current);
    }

    /** Notes that the current partition can serve a member only in a later step. */
    void defer(Member member) {
        awaited.merge(member, current, Math::max);
    }

    void deferAll() {
        awaitedByAll = Math.max(awaitedByAll, current);
    }

    /** Returns the highest priority of the partitions that have deferred a member. */
    int awaitedBy(Member member) {
        return Math.max(awaitedByAll, awaited.getOrDefault(member, Priority.NONE));
    }

    int highestLater() {
        return later.isEmpty() ? Priority.NONE : later.element();
    }
}
