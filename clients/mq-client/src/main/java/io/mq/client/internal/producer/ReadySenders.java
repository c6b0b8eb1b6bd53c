package io.mq.client.internal.producer;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A round-robin queue of the partitions that may have batches to send. Each partition is queued at most once.
 *
 * <p>Confined to the event loop, except for {@link #wake}.
 */
final class ReadySenders {

    private final ArrayDeque<PartitionSender> queue = new ArrayDeque<>();

    /**
     * Partitions to which application threads have added messages. The event loop moves them from here to
     * {@code queue}.
     */
    private final Queue<PartitionSender> woken = new ConcurrentLinkedQueue<>();

    /** Whether a call to {@link #enqueueWoken} is already scheduled on the event loop. */
    private final AtomicBoolean isWakeScheduled = new AtomicBoolean();

    /**
     * Records that the partition has messages to send. Thread-safe.
     *
     * @return whether the caller must schedule {@link #enqueueWoken} on the event loop
     */
    boolean wake(PartitionSender sender) {
        if (sender.markWoken()) {
            woken.add(sender);
        }
        return isWakeScheduled.compareAndSet(false, true);
    }

    void enqueueWoken() {
        isWakeScheduled.set(false);
        PartitionSender sender = woken.poll();
        while (sender != null) {
            sender.unmarkWoken();
            enqueue(sender);
            sender = woken.poll();
        }
    }

    void enqueue(PartitionSender sender) {
        if (sender.markQueued()) {
            queue.add(sender);
        }
    }

    /** Returns the first partition without removing it, or null if the queue is empty. */
    PartitionSender first() {
        return queue.peek();
    }

    /** Moves the first partition to the end of the queue. */
    void rotate() {
        queue.add(queue.remove());
    }

    /** Removes the first partition, which has nothing to send. */
    void removeFirst() {
        queue.remove().markDequeued();
    }

    List<PartitionSender> all() {
        return List.copyOf(queue);
    }
}
