package io.mq.client.internal.consumer;

import io.mq.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the partitions for which a consumer's listener is running. At most one thread works on a partition, so the
 * partition's messages and rebalance events are delivered sequentially.
 *
 * <p>Thread-safe.
 */
public final class ListenerScheduler {

    private final ConsumerLock lock;
    private final Assignments assignments;
    private final ReadyPartitions readyQueue;

    private final Map<TopicPartition, AssignedPartition> running = new HashMap<>();

    /** Rebalance events that are held back because the message listener is still running for their partition. */
    private final List<AssignmentEvent> deferred = new ArrayList<>();

    public ListenerScheduler(ConsumerLock lock, Assignments assignments, ReadyPartitions readyQueue) {
        this.lock = lock;
        this.assignments = assignments;
        this.readyQueue = readyQueue;
    }

    /** Claims and returns a partition that has messages and no running listener, or returns null if there is none. */
    AssignedPartition begin() {
        return lock.get(() -> {
            AssignedPartition next = readyQueue.poll();
            while (next != null && (!next.hasMessages() || running.putIfAbsent(next.partition, next) != null)) {
                next = readyQueue.poll();
            }
            return next;
        });
    }

    /**
     * Defers a rebalance event until the listener running for its partition has returned.
     *
     * @return false if no listener is running for the partition, in which case the event is not deferred
     */
    boolean defer(AssignmentEvent event) {
        return lock.get(() -> running.get(event.partition().partition) == event.partition() && deferred.add(event));
    }

    /**
     * Records that the listener has finished with the partition.
     *
     * @return the rebalance events that were deferred for the partition
     */
    List<AssignmentEvent> end(AssignedPartition partition) {
        return lock.get(() -> {
            running.remove(partition.partition);
            assignments.find(partition.partition).ifPresent(readyQueue::enqueue);
            List<AssignmentEvent> due = deferred.stream()
                    .filter(event -> event.partition() == partition)
                    .toList();
            deferred.removeAll(due);
            return due;
        });
    }

    boolean isRunning() {
        return lock.get(() -> !running.isEmpty());
    }
}
