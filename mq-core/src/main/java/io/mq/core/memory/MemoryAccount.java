package io.mq.core.memory;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the bytes in use of one {@link Share}. A request larger than the limit is granted when nothing else is in use,
 * so every stored message can be read whatever the limit is.
 *
 * <p>Safe for use by any thread. No method blocks, and none takes a lock while nobody waits.
 */
public final class MemoryAccount {

    private static final Duration RETRY = Duration.ofMillis(100);

    private final Share share;
    private final long limit;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder refusals = new LongAdder();

    /** Reservations that are not granted yet, oldest first. Guarded by {@code this}. */
    private final Set<Reservation> waiting = new LinkedHashSet<>();

    /** The size of {@link #waiting}, for readers without the lock. */
    private volatile int waitingCount;

    /** Readers that have paused because half of the share is in use. Guarded by {@code this}. */
    private final Set<Runnable> paused = new LinkedHashSet<>();

    /** Whether there are any, for callers without the lock. */
    private volatile boolean hasPaused;

    public MemoryAccount(Share share, long limit) {
        this.share = share;
        this.limit = limit;
    }

    public Share share() {
        return share;
    }

    public long limit() {
        return limit;
    }

    public long used() {
        return used.get();
    }

    /** How many reservations wait. */
    public int waiting() {
        return waitingCount;
    }

    /** How many {@linkplain #refusal refusals} there have been. */
    public long refusals() {
        return refusals.sum();
    }

    /** Takes the bytes if they fit and nobody waits. The caller must {@link #release} them. */
    public boolean tryAcquire(long bytes) {
        return tryAcquire(bytes, limit);
    }

    /** The same within a lower limit, which leaves the rest of the share to more urgent work. */
    public boolean tryAcquire(long bytes, long lowerLimit) {
        return waitingCount == 0 && take(bytes, lowerLimit);
    }

    public boolean isHalfFull() {
        return used.get() >= limit / 2;
    }

    /**
     * Back-pressure for streams, which learn the size of a request only by reading it: they read while less than half of
     * the share is in use, so that what they have asked for still fits.
     *
     * @param resume where the answer is no, run once by the thread that frees memory; it must only hand over to another
     */
    public boolean mayRead(Runnable resume) {
        if (!isHalfFull()) {
            return true;
        }
        synchronized (this) {
            paused.add(resume);
            hasPaused = true;
        }
        // Memory may have been freed before the reader was listed.
        resumePaused();
        return false;
    }

    /** Counts bytes that are in memory already, even beyond the limit. The caller must {@link #release} them. */
    public void charge(long bytes) {
        used.addAndGet(bytes);
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
        if (waitingCount > 0) {
            grantWaiting();
        }
        if (hasPaused) {
            resumePaused();
        }
    }

    private void resumePaused() {
        if (isHalfFull()) {
            return;
        }
        List<Runnable> resumed;
        synchronized (this) {
            resumed = List.copyOf(paused);
            paused.clear();
            hasPaused = false;
        }
        resumed.forEach(Runnable::run);
    }

    /** Takes the bytes now if they fit, and otherwise in order of arrival. The caller must close the reservation. */
    public Reservation reserve(long bytes) {
        Reservation reservation = new Reservation(bytes);
        if (tryAcquire(bytes)) {
            reservation.isHeld = true;
            reservation.granted.complete(null);
            return reservation;
        }
        synchronized (this) {
            waiting.add(reservation);
            waitingCount = waiting.size();
        }
        grantWaiting();
        return reservation;
    }

    /** The error for work that did not fit and may be retried: BROKER_BUSY, with the share and its limit. */
    public BrokerException refusal() {
        return refusal(Reason.BROKER_BUSY, "try again later or send less at a time")
                .retryAfter(RETRY);
    }

    /** @param advice what the client can do, such as "delete unused groups" */
    public BrokerException refusal(Reason reason, String advice) {
        refusals.increment();
        return BrokerException.of(
                reason,
                "the memory share '%s' (%s) is full at its limit of %d bytes; %s, or raise %s"
                        .formatted(share.label(), share.content(), limit, advice, remedy()),
                Map.of("limit", share.label(), "max", Long.toString(limit)));
    }

    private String remedy() {
        if (share == Share.QUEUE_STATE) {
            return "the heap (-Xmx) and mq.queues.state-bytes-max, if it is set";
        }
        return MemoryLimits.isInFlight(share)
                ? "the heap (-Xmx) and mq.limits.in-flight-bytes-max, if it is set"
                : "the heap (-Xmx)";
    }

    private boolean take(long bytes, long bytesMax) {
        long before;
        do {
            before = used.get();
            if (before > 0 && before + bytes > bytesMax) {
                return false;
            }
        } while (!used.compareAndSet(before, before + bytes));
        return true;
    }

    private void grantWaiting() {
        List<Reservation> granted = new ArrayList<>();
        synchronized (this) {
            for (Iterator<Reservation> oldest = waiting.iterator(); oldest.hasNext(); ) {
                Reservation next = oldest.next();
                if (!take(next.bytes, limit)) {
                    break;
                }
                oldest.remove();
                next.isHeld = true;
                granted.add(next);
            }
            waitingCount = waiting.size();
        }
        granted.forEach(reservation -> reservation.granted.complete(null));
    }

    /** Bytes of the account that are held or waited for. */
    public final class Reservation implements AutoCloseable {

        private final CompletableFuture<Void> granted = new CompletableFuture<>();

        /** Guarded by the account's lock once the reservation is shared, as is {@link #isHeld}. */
        private long bytes;

        private boolean isHeld;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        public boolean isGranted() {
            return granted.isDone();
        }

        /**
         * Completes when the bytes are held; never, if the reservation is closed first.
         *
         * @param executor runs what follows, because the thread that frees memory may be the journal's or an event loop
         */
        public CompletableFuture<Void> granted(Executor executor) {
            return granted.thenRunAsync(() -> {}, executor);
        }

        /** Corrects an estimate once the real size is known, even beyond the limit. Does nothing unless the bytes are held. */
        public void resize(long newBytes) {
            long freed;
            synchronized (MemoryAccount.this) {
                if (!isHeld) {
                    return;
                }
                freed = bytes - newBytes;
                bytes = newBytes;
            }
            release(freed);
        }

        /** Releases the bytes, or stops waiting for them. May be called twice. */
        @Override
        public void close() {
            long freed;
            synchronized (MemoryAccount.this) {
                freed = isHeld ? bytes : 0;
                isHeld = false;
                waiting.remove(this);
                waitingCount = waiting.size();
            }
            release(freed);
        }
    }
}
