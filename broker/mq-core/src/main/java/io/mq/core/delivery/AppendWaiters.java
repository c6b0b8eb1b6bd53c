package io.mq.core.delivery;

import io.mq.core.message.PartitionId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The readers that are waiting for new messages in a partition. Only readers that have reached the log end register
 * here, so slow or stalled readers add no cost to an append.
 *
 * <p>Thread-safe.
 */
public final class AppendWaiters {

    private final Map<PartitionId, Set<Runnable>> waiters = new ConcurrentHashMap<>();

    /**
     * Runs {@code waiter} once after the partition's next append, on the thread that reports the append. The caller
     * must check the log end again after this call, because an append may have happened just before the registration.
     */
    public void add(PartitionId partition, Runnable waiter) {
        waiters.compute(partition, (p, present) -> {
            Set<Runnable> all = present == null ? new HashSet<>(4) : present;
            all.add(waiter);
            return all;
        });
    }

    public void remove(PartitionId partition, Runnable waiter) {
        waiters.computeIfPresent(partition, (p, all) -> {
            all.remove(waiter);
            return all.isEmpty() ? null : all;
        });
    }

    void wake(PartitionId partition) {
        Set<Runnable> woken = waiters.remove(partition);
        if (woken != null) {
            woken.forEach(Runnable::run);
        }
    }

    /** Returns the number of partitions that have waiters. For tests. */
    int partitions() {
        return waiters.size();
    }
}
