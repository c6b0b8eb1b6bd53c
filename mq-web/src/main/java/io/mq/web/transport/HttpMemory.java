package io.mq.web.transport;

import io.mq.core.error.BrokerException;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryAccount.Reservation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One share of the memory budget as HTTP uses it. Large bodies wait in order of arrival and leave an eighth of the share
 * free. Small ones bypass that queue, so that clients with large messages do not delay the others.
 *
 * <p>Thread-safe.
 */
public final class HttpMemory {

    /** A body of this size fits in a socket's buffer, so it rarely stays in memory. */
    static final int TINY_BYTES = 64 << 10;

    /** Long enough for a stalled client ahead in the queue to be disconnected. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private final MemoryAccount account;
    private final long headroom;

    /** The part of the account's bytes that did not go through its queue. */
    private final AtomicLong bypassBytes = new AtomicLong();

    /** The memory that waiting requests use. Charging it to the account would block their own reservations. */
    private final AtomicLong waitingBytes = new AtomicLong();

    /** Accessed only by {@link #isContended}. */
    private long refusalsSeen;

    HttpMemory(MemoryAccount account) {
        this.account = account;
        this.headroom = account.limit() / 8;
    }

    long usedBytes() {
        return account.used();
    }

    /** Returns whether a request waits or was refused since the last call, or small bodies alone fill the share. */
    boolean isContended() {
        long before = refusalsSeen;
        refusalsSeen = account.refusals();
        return account.waiting() > 0 || refusalsSeen > before || bypassBytes.get() > account.limit();
    }

    /** Whether bodies that could neither wait nor be refused use more than twice the share. */
    boolean isExhausted() {
        return bypassBytes.get() > 2 * account.limit();
    }

    /** The bytes that one body holds. */
    public final class Charge {

        /** Guarded by {@code this}, as are the other fields. */
        private long bytes;

        /** Invariant: at most {@link #bytes}. */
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

        /** Grows the charge of a body that cannot wait. The body may exceed the share if it is the only large one. */
        public synchronized void growToOrRefuse(long total) {
            if (total <= TINY_BYTES || tryGrowTo(total)) {
                return;
            }
            if (account.waiting() > 0 || account.used() - bytes > 2 * headroom) {
                throw refusal();
            }
            set(total);
        }

        /** Charges bytes that are already in memory, even beyond the limit. */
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
         * @param heldBytes what the request keeps in memory while it waits
         * @return fails with BROKER_BUSY if the wait is too long or too many wait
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
            // A body near or above the limit would otherwise wait for an empty share, which may never happen.
            Reservation reservation = account.reserve(Math.min(total + headroom, account.limit() - 2 * headroom));
            return reservation
                    .granted(executor)
                    .orTimeout(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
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
