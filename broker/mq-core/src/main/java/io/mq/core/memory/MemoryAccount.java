package io.mq.core.memory;

import io.mq.core.capacity.Capacities;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks the bytes in use in one {@link Share} of the memory budget. A request larger than the limit is granted if no
 * other bytes are in use. This keeps a stored message readable even if it is larger than the limit.
 *
 * <p>Thread-safe and non-blocking. Acquiring and releasing bytes is lock-free unless there are waiters.
 */
public final class MemoryAccount {

    private static final Duration RETRY = Duration.ofMillis(100);

    private final Share share;
    private final long limit;
    private final Capacities capacities;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder refusals = new LongAdder();

    /** Reservations that are not granted yet, oldest first. Guarded by {@code this}. */
    private final Set<Reservation> waiting = new LinkedHashSet<>();

    /** The size of {@link #waiting}, readable without the lock. */
    private volatile int waitingCount;

    /**
     * The callbacks that resume paused streams. A stream pauses once half of this memory share is in use. Guarded by
     * {@code this}.
     */
    private final Set<Runnable> paused = new LinkedHashSet<>();

    /** Whether {@link #paused} has entries, readable without the lock. */
    private volatile boolean hasPaused;

    private volatile Optional<Capacity> whole = Optional.empty();

    /** Creates an account outside a node's budget. */
    public MemoryAccount(Share share, long limit) {
        this(share, limit, new Capacities());
    }

    MemoryAccount(Share share, long limit, Capacities capacities) {
        this.capacities = capacities;
        this.share = share;
        this.limit = limit;
    }

    public Share share() {
        return share;
    }

    public long limit() {
        return limit;
    }

    /** Returns the reported limits of the node that this account belongs to. */
    public Capacities capacities() {
        return capacities;
    }

    /**
     * Reports the usage and the refusals of the share as a whole.
     *
     * @param max the usage at which the first clients are refused
     */
    public Capacity report(long max, String advice, Supplier<Stream<Holder>> holders) {
        Capacity capacity = capacities.add(
                new Capacity.Description(
                        share.label(), "bytes of " + share.content(), advice + ", or raise " + remedy()),
                () -> new Fill(used(), max),
                holders);
        whole = Optional.of(capacity);
        return capacity;
    }

    /** Describes a part of this share that has a limit of its own. */
    public Capacity.Description describePart(String part, String content, String advice) {
        return new Capacity.Description(
                share.label() + "/" + part, "bytes of " + content, advice + ", or raise " + remedy());
    }

    public long used() {
        return used.get();
    }

    /** Returns the number of reservations that are waiting for memory. */
    public int waiting() {
        return waitingCount;
    }

    /** Returns the number of requests {@linkplain #refusal rejected} for lack of memory. */
    public long refusals() {
        return refusals.sum();
    }

    /**
     * Acquires the bytes if they fit and no reservation is waiting. On success, the caller must {@link #release} them.
     */
    public boolean tryAcquire(long bytes) {
        return tryAcquire(bytes, limit);
    }

    /**
     * Like {@link #tryAcquire(long)}, but with a lower limit that leaves the rest of the share for more urgent work.
     */
    public boolean tryAcquire(long bytes, long lowerLimit) {
        return waitingCount == 0 && take(bytes, lowerLimit);
    }

    public boolean isHalfFull() {
        return used.get() >= limit / 2;
    }

    /**
     * Returns whether a stream may read its next request, which is the case while less than half of the share is in
     * use. The other half is headroom for requests that are already being read, because their sizes are not known in
     * advance.
     *
     * @param resume called once when memory is available again, if this method returned false. It runs on the thread
     *     that frees the memory, so it must only schedule work on another thread.
     */
    public boolean mayRead(Runnable resume) {
        if (!isHalfFull()) {
            return true;
        }
        synchronized (this) {
            paused.add(resume);
            hasPaused = true;
        }
        // Check again, because memory may have been freed before the callback was registered.
        resumePaused();
        return false;
    }

    /**
     * Charges bytes that are already in memory, even if that exceeds the limit. The caller must {@link #release} them.
     */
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

    /**
     * Reserves bytes. The reservation is granted immediately if they fit, and otherwise waits in FIFO order. The caller
     * must close it.
     */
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

    /** Counts a rejection that needs no error, such as a closed connection. */
    public void countRefusal() {
        refusals.increment();
        whole.ifPresent(Capacity::countRefusal);
    }

    /** Counts a rejection and returns a retriable {@code BROKER_BUSY} error that names the share and its limit. */
    public BrokerException refusal() {
        return refusal(Reason.BROKER_BUSY, "try again later or send less at a time")
                .retryAfter(RETRY);
    }

    /** @param advice what the client can do, such as "delete unused groups" */
    public BrokerException refusal(Reason reason, String advice) {
        countRefusal();
        return BrokerException.of(
                reason,
                "the memory share '%s' (%s) is full at its limit of %d bytes; %s, or raise %s"
                        .formatted(share.label(), share.content(), limit, advice, remedy()),
                Map.of("limit", share.label(), "max", Long.toString(limit)));
    }

    /** Like {@link #refusal(Reason, String)}, for a part of the share that is full of the given content. */
    public BrokerException refusalOfPart(Capacity part, Reason reason, String content) {
        refusals.increment();
        return part.refusal(
                reason, "%s have filled their part of the memory share '%s'".formatted(content, share.label()), limit);
    }

    /** Like {@link #refusalOfPart}, for a user who has reached the limit for one user. */
    public BrokerException refusalOfUser(Capacity perUser, Reason reason, long userLimit) {
        refusals.increment();
        return perUser.refusal(
                reason,
                "this user has reached the limit of %d bytes per user in the memory share '%s'"
                        .formatted(userLimit, share.label()),
                userLimit);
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

    /** A claim on bytes of the account, which is either granted or still waiting. */
    public final class Reservation implements AutoCloseable {

        private final CompletableFuture<Void> granted = new CompletableFuture<>();

        /**
         * This field and {@link #isHeld} are guarded by the account's lock once other threads can see the reservation.
         */
        private long bytes;

        private boolean isHeld;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        public boolean isGranted() {
            return granted.isDone();
        }

        /**
         * Returns a future that completes when the reservation is granted. It never completes if the reservation is
         * closed first.
         *
         * @param executor runs the future's callbacks. They must not run on the thread that frees the memory, which may
         *     be the journal thread or an event loop
         */
        public CompletableFuture<Void> granted(Executor executor) {
            return granted.thenRunAsync(() -> {}, executor);
        }

        /**
         * Replaces the estimated size with the real size, even if that exceeds the limit. Does nothing unless the
         * reservation currently holds its bytes.
         */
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

        /** Releases the bytes, or cancels the wait for them. Idempotent. */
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
