package io.mq.client.internal.consumer;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A round-robin queue of the partitions that may have messages to deliver. Each partition is queued at most once.
 *
 * <p>Guarded by the {@link ConsumerLock}.
 */
public final class ReadyPartitions {

    private final Queue<AssignedPartition> queue = new ArrayDeque<>();

    /** Adds the partition to the end of the queue, if it has messages and is not queued already. */
    void enqueue(AssignedPartition partition) {
        if (!partition.isQueued && partition.hasMessages()) {
            partition.isQueued = true;
            queue.add(partition);
        }
    }

    /** Removes and returns the next partition, or returns null if the queue is empty. */
    AssignedPartition poll() {
        AssignedPartition next = queue.poll();
        if (next != null) {
            next.isQueued = false;
        }
        return next;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }
}
