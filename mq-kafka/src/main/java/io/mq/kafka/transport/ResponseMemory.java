package io.mq.kafka.transport;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryAccount.Reservation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The memory of one response: first what its handler reserves, and then its encoded size. Thread-safe. */
final class ResponseMemory {

    private final MemoryAccount account;

    /** This field and the next are guarded by {@code this}. */
    private long heldBytes;

    private boolean isClosed;

    ResponseMemory(MemoryAccount account) {
        this.account = account;
    }

    boolean tryReserve(long bytes) {
        if (!tryAcquireSmall(bytes) && !account.tryAcquire(bytes)) {
            return false;
        }
        hold(bytes);
        return true;
    }

    /** @param cancelled fails to end the wait */
    CompletableFuture<Void> reserve(long bytes, Executor executor, CompletableFuture<Void> cancelled) {
        if (tryAcquireSmall(bytes)) {
            hold(bytes);
            return CompletableFuture.runAsync(() -> {}, executor);
        }
        Reservation reservation = account.reserve(bytes);
        return reservation
                .granted(executor)
                .applyToEither(cancelled, granted -> (Void) null)
                .whenComplete((granted, failure) -> {
                    if (failure == null) {
                        account.charge(bytes);
                        hold(bytes);
                    }
                    reservation.close();
                });
    }

    private synchronized boolean tryAcquireSmall(long bytes) {
        return heldBytes == 0 && ListenerResources.tryAcquireSmall(account, bytes);
    }

    private void hold(long bytes) {
        synchronized (this) {
            if (!isClosed) {
                heldBytes += bytes;
                return;
            }
        }
        account.release(bytes);
    }

    void release(long bytes) {
        long freed;
        synchronized (this) {
            freed = Math.min(bytes, heldBytes);
            heldBytes -= freed;
        }
        account.release(freed);
    }

    /**
     * Replaces the reservations with the encoded size. Most handlers cannot know their size in advance, so they may
     * overdraw the share by half.
     *
     * @throws io.mq.core.error.BrokerException if a large response that was not reserved does not fit
     */
    void resize(int bytes) {
        long missing;
        synchronized (this) {
            missing = bytes - heldBytes;
            boolean isUnreserved = heldBytes == 0 && bytes > FrameReader.SMALL_BYTES;
            if (isUnreserved && account.used() > account.limit() + account.limit() / 2) {
                throw account.refusal();
            }
            heldBytes = bytes;
        }
        account.release(-missing);
    }

    /** Idempotent. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        release(Long.MAX_VALUE);
    }
}
