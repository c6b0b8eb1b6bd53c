package io.mq.client.internal.producer;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The memory budget for a producer's unacknowledged messages. While bytes are available, a reservation takes a single
 * compare-and-set and no lock.
 *
 * <p>Thread-safe.
 */
public final class BufferBudget {

    private final long bytesMax;
    private final AtomicLong left;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition freed = lock.newCondition();

    /**
     * The number of threads that wait for free bytes. A thread increments this before its last check of the free bytes,
     * so it cannot miss the wake-up from a concurrent {@link #release}.
     */
    private volatile int waiting;

    private volatile boolean closed;

    public BufferBudget(long bytesMax) {
        this.bytesMax = bytesMax;
        this.left = new AtomicLong(bytesMax);
    }

    /**
     * Reserves bytes without waiting. Always succeeds if the buffer is empty, so that an oversized message can be sent.
     */
    public boolean tryReserve(long bytes) {
        long now = left.get();
        while (now >= bytes || now == bytesMax) {
            if (left.compareAndSet(now, now - bytes)) {
                return true;
            }
            now = left.get();
        }
        return false;
    }

    /**
     * Reserves bytes, waiting up to {@code atMost} for them to become free.
     *
     * @return false if the wait timed out or the budget was closed
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // The waiter count is written only while the lock is held.
    public boolean reserve(long bytes, Duration atMost) throws InterruptedException {
        if (tryReserve(bytes)) {
            return true;
        }
        long nanos = atMost.toNanos();
        if (nanos == 0) {
            return false;
        }
        lock.lockInterruptibly();
        try {
            waiting = waiting + 1;
            boolean taken = tryReserve(bytes);
            while (!taken && nanos > 0 && !closed) {
                nanos = freed.awaitNanos(nanos);
                taken = tryReserve(bytes);
            }
            return taken;
        } finally {
            waiting = waiting - 1;
            lock.unlock();
        }
    }

    public void release(long bytes) {
        left.addAndGet(bytes);
        if (waiting > 0) {
            wakeAll();
        }
    }

    public void close() {
        closed = true;
        wakeAll();
    }

    private void wakeAll() {
        lock.lock();
        try {
            freed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    public long reservedBytes() {
        return bytesMax - left.get();
    }

    long bytesMax() {
        return bytesMax;
    }
}
