package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;

/** Charges one subscription for the partitions that it reads. Confined to the subscription's runs. */
final class ReaderMemory {

    /** Measured on the heap, with what the edge keeps of an assigned partition. */
    private static final int PARTITION_BYTES = 500;

    private static final int SUBSCRIPTION_BYTES = 1000;

    private final MemoryAccount account;
    private long held;

    ReaderMemory(MemoryAccount account) {
        this.account = account;
    }

    /**
     * Refuses a subscription at once that would be ended while its partitions are assigned.
     *
     * @throws BrokerException {@link Reason#LIMIT_REACHED}
     */
    static void requireRoom(MemoryAccount account, int partitions) {
        if (account.used() + bytes(partitions) > limit(account)) {
            throw refusal(account);
        }
    }

    /**
     * Sets the number of partitions that are read.
     *
     * @throws BrokerException {@link Reason#LIMIT_REACHED} where it has grown and does not fit
     */
    void resize(int partitions) {
        long more = bytes(partitions) - held;
        if (more <= 0) {
            account.release(-more);
        } else if (!account.tryAcquire(more, limit(account))) {
            throw refusal(account);
        }
        held += more;
    }

    private static long bytes(int partitions) {
        return partitions == 0 ? 0 : SUBSCRIPTION_BYTES + (long) partitions * PARTITION_BYTES;
    }

    /** The last quarter of the share is for producers and operators. */
    private static long limit(MemoryAccount account) {
        return account.limit() / 4 * 3;
    }

    private static BrokerException refusal(MemoryAccount account) {
        return account.refusal(Reason.LIMIT_REACHED, "end some subscriptions, read fewer partitions")
                .retryAfter(Subscriptions.ROOM_RETRY);
    }
}
