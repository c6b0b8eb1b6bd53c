package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;

/**
 * Charges the memory budget for the partitions that one subscription reads. Used only by that subscription's serialized
 * tasks.
 */
final class ReaderMemory {

    /** The measured heap usage per assigned partition, including the protocol layer's state. */
    private static final int PARTITION_BYTES = 500;

    private static final int SUBSCRIPTION_BYTES = 1000;

    private final MemoryAccount account;
    private long held;

    ReaderMemory(MemoryAccount account) {
        this.account = account;
    }

    /**
     * Checks the budget in advance, so that a subscription is rejected immediately instead of failing while its
     * partitions are assigned.
     *
     * @throws BrokerException {@link Reason#LIMIT_REACHED} if the partitions do not fit
     */
    static void requireMemory(MemoryAccount account, int partitions) {
        requireBytes(account, bytes(partitions));
    }

    static void requireBytes(MemoryAccount account, long bytes) {
        if (account.used() + bytes > limit(account)) {
            throw refusal(account, bytes);
        }
    }

    /**
     * Adjusts the charge to a new number of partitions.
     *
     * @throws BrokerException {@link Reason#LIMIT_REACHED} if an increase does not fit
     */
    void resize(int partitions) {
        long more = bytes(partitions) - held;
        if (more <= 0) {
            account.release(-more);
        } else if (!account.tryAcquire(more, limit(account))) {
            throw refusal(account, more);
        }
        held += more;
    }

    /** Charges a Kafka member's bytes, or throws a {@link BrokerException} with {@link Reason#LIMIT_REACHED}. */
    static void acquire(MemoryAccount account, long bytes) {
        if (bytes > 0 && (bytes > limit(account) || !account.tryAcquire(bytes, limit(account)))) {
            throw refusal(account, bytes);
        }
    }

    static long bytes(int partitions) {
        return partitions == 0 ? 0 : SUBSCRIPTION_BYTES + (long) partitions * PARTITION_BYTES;
    }

    /**
     * Returns the part of the memory share that subscriptions may use. The last quarter is left for the connections and
     * calls of producers and operators.
     */
    static long limit(MemoryAccount account) {
        return account.limit() / 4 * 3;
    }

    private static BrokerException refusal(MemoryAccount account, long bytes) {
        BrokerException refusal =
                account.refusal(Reason.LIMIT_REACHED, "close some subscriptions, read fewer partitions");
        return bytes > limit(account) ? refusal : refusal.retryAfter(Subscriptions.CAPACITY_RETRY);
    }
}
