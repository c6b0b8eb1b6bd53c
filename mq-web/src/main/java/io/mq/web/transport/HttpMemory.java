package io.mq.web.transport;

import io.mq.core.error.BrokerException;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryAccount.Reservation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges HTTP bodies to one share of the memory budget. Large bodies queue for memory in order of arrival, and must
 * leave an eighth of the share free. Small bodies bypass that queue, so that clients with large messages do not delay
 * other clients. One body at a time may exceed the share, so that a small heap still serves the largest message.
 *
 * <p>Thread-safe.
 */
public final class HttpMemory {

    /**
     * A body up to this size may be charged without waiting behind other requests that need memory. It fits in a socket
     * buffer, so it rarely stays on the heap for long.
     */
    static final int TINY_BYTES = 64 << 10;

    private final MemoryAccount account;
    private final MemoryWaits waits;
    private final long headroom;

    /** The bytes that were charged to the account without waiting in the account's queue. */
    private final AtomicLong bypassBytes = new AtomicLong();

    /**
     * The memory that waiting requests already hold, such as partial uploads. It is tracked separately from the
     * account. If it were charged, the waiting requests could fill the account and block each other.
     */
    private final AtomicLong waitingBytes = new AtomicLong();

    /**
     * The account's count of rejections at the last call of {@link #isContended}. No other method accesses this field.
     */
    private long refusalsSeen;

    HttpMemory(MemoryAccount account, Duration waitMax) {
        this.account = account;
        this.waits = new MemoryWaits(waitMax);
        this.headroom = account.limit() / 8;
    }

    /** Rejects the requests that have waited too long. Called once per {@link StallDetector#TICK}. */
    void tick() {
        waits.tick();
    }

    public long usedBytes() {
        return account.used();
    }

    /**
     * Returns whether memory is scarce: a request is waiting for memory, a request was rejected since the last call, or
     * small bodies alone fill the share.
     */
    boolean isContended() {
        long before = refusalsSeen;
        refusalsSeen = account.refusals();
        return account.waiting() > 0 || refusalsSeen > before || bypassBytes.get() > account.limit();
    }

    /**
     * Returns whether the bodies that were charged without queuing for memory use more than twice the share's limit.
     * This is possible because bytes that are already in memory are charged even beyond the limit.
     */
    public boolean isExhausted() {
        return bypassBytes.get() > 2 * account.limit();
    }

    /** The memory that is charged to the share for one request or response body. */
    public final class Charge {

        /** Guarded by {@code this}, as are the other fields. */
        private long bytes;

        /** The part of this charge that was taken without queuing for memory. Invariant: at most {@link #bytes}. */
        private long bypassed;

        private boolean isClosed;

        /** Grows the charge to {@code total} bytes, and returns false if the share is too full. */
        public synchronized boolean tryGrowTo(long total) {
            long more = total - bytes;
            if (isClosed || more <= 0) {
                return !isClosed;
            }
            if (account.tryAcquire(more + headroom)) {
                bytes = total;
                account.release(headroom);
                return true;
            }
            boolean mayBypass = total <= TINY_BYTES
                    ? bypassBytes.get() + more <= account.limit()
                    : total <= headroom / 2 && bypassBytes.get() + more <= headroom;
            if (mayBypass) {
                resize(total);
            }
            return mayBypass;
        }

        /**
         * Grows the charge for a body that cannot wait for memory, or throws if the share is too full. A body that is
         * larger than the whole share is still allowed while the share is otherwise almost unused.
         */
        public synchronized void growToOrRefuse(long total) {
            if (total <= TINY_BYTES || tryGrowTo(total)) {
                return;
            }
            if (account.waiting() > 0 || account.used() - bytes > 2 * headroom) {
                throw refusal();
            }
            set(total);
        }

        /**
         * Sets the charge to {@code total} bytes without checking the limit. Use it for bytes that are already in
         * memory.
         */
        public synchronized void resize(long total) {
            if (!isClosed) {
                long change = Math.max(total - bytes, -bypassed);
                bypassed += change;
                bypassBytes.addAndGet(change);
                set(total);
            }
        }

        synchronized void growTo(long total) {
            resize(Math.max(bytes, total));
        }

        private synchronized void set(long total) {
            long freed = isClosed ? 0 : bytes - total;
            bytes -= freed;
            account.release(freed);
        }

        /**
         * Releases the current charge and waits for {@code total} bytes. The future completes on the executor.
         *
         * @param heldBytes the bytes that the request keeps in memory while it waits
         * @return a future that fails with BROKER_BUSY if the wait times out or too many requests are waiting
         */
        CompletableFuture<Void> await(long total, long heldBytes, Executor executor) {
            resize(0);
            if (tryGrowTo(total)) {
                return CompletableFuture.completedFuture(null);
            }
            long heldByOthers = waitingBytes.getAndAdd(heldBytes);
            if (isClosed() || (heldByOthers > 0 && heldByOthers + heldBytes > account.limit() / 2)) {
                waitingBytes.addAndGet(-heldBytes);
                return CompletableFuture.failedFuture(refusal());
            }
            // Reserve at most three quarters of the share. Otherwise a very large body would have to wait until the
            // share is completely unused, which may never happen on a busy node.
            Reservation reservation = account.reserve(Math.min(total + headroom, account.limit() - 2 * headroom));
            return waits.withTimeout(reservation.granted(executor))
                    .handleAsync(
                            (granted, timeout) -> {
                                waitingBytes.addAndGet(-heldBytes);
                                try (reservation) {
                                    if (timeout != null || isClosed()) {
                                        throw refusal();
                                    }
                                    set(total);
                                    return null;
                                }
                            },
                            executor);
        }

        public BrokerException refusal() {
            return account.refusal();
        }

        private synchronized boolean isClosed() {
            return isClosed;
        }

        synchronized void close() {
            resize(0);
            isClosed = true;
        }
    }
}
