package io.mq.client;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A round-robin queue of the partitions that may have messages to deliver. Each partition is queued at most once.
 *
 * <p>Guarded by the {@link ConsumerLock}.
 */
final class ReadyLine {

    private final Queue<AssignedPartition> line = new ArrayDeque<>();

    /** Adds the partition to the end of the queue, if it has messages and is not queued already. */
    void enter(AssignedPartition partition) {
        if (!partition.inLine && partition.hasMessages()) {
            partition.inLine = true;
            line.add(partition);
        }
    }

    /** Removes and returns the next partition, or returns null if the queue is empty. */
    AssignedPartition poll() {
        AssignedPartition next = line.poll();
        if (next != null) {
            next.inLine = false;
        }
        return next;
    }

    boolean isEmpty() {
        return line.isEmpty();
    }
}
