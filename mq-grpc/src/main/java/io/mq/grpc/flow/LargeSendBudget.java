package io.mq.grpc.flow;

import io.mq.core.memory.MemoryAccount;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The memory budget for large outgoing messages, shared by all calls. It is needed because gRPC copies a whole message
 * into its buffers, however slowly the client reads. Smaller messages are charged to the {@link SendBuffers} instead.
 *
 * <p>A call reserves memory before it sends, and waits if the budget is exhausted. Waiting calls are served round-robin
 * by connection. To free memory for them, the budget ends calls whose clients have stopped reading. The connection of
 * such a stalled call is demoted: for a while, it is served after all other connections.
 *
 * <p>Thread-safe.
 */
public final class LargeSendBudget {

    /** How long a client may stop reading before its call is ended, when few other calls are waiting for memory. */
    static final Duration STUCK_MAX = Duration.ofSeconds(10);

    /** How long a client may stop reading before its call is ended, when many other calls are waiting for memory. */
    static final Duration STUCK_MIN = Duration.ofSeconds(2);

    /**
     * How long a connection has the lowest priority after one of its calls stalled. The demotion expires so that the
     * connection's other calls do not starve.
     */
    static final Duration DEMOTION = Duration.ofMinutes(1);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Logger LOG = System.getLogger(LargeSendBudget.class.getName());

    private final MemoryAccount memory;
    private final LongSupplier nanoTime;

    /** The total size of the waiting messages. This field and the following ones are guarded by {@code this}. */
    private long waitingBytes;

    /** The calls that hold a reservation, oldest reservation first. */
    private final Set<SendReservation> holders = new LinkedHashSet<>();

    /** The connections that have waiting calls, in round-robin order. */
    private final SequencedSet<Connection> normalQueue = new LinkedHashSet<>();

    /** The demoted connections that have waiting calls. They are served only while {@link #normalQueue} is empty. */
    private final SequencedSet<Connection> demotedQueue = new LinkedHashSet<>();

    private enum State {
        /** Neither holds nor waits for a reservation. */
        OUTSIDE,
        WAITING,
        /** Holds a reservation, but has not sent the message yet. */
        ADMITTED,
        SENDING,
        ENDED
    }

    /**
     * @param memory the budget; a message that is larger than the whole budget waits until the budget is unused
     */
    public LargeSendBudget(MemoryAccount memory, LongSupplier nanoTime) {
        this.memory = memory;
        this.nanoTime = nanoTime;
    }

    /** Creates the wait queue for one connection. The queue does not need to be closed. */
    Connection connection() {
        return new Connection();
    }

    public void startOn(ScheduledExecutorService scheduler) {
        var _ = scheduler.scheduleWithFixedDelay(
                this::endStuck, CHECK_INTERVAL.toNanos(), CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Ends calls whose clients have stopped reading, until enough memory is freed for the waiting calls. Runs
     * periodically.
     */
    void endStuck() {
        List<SendReservation> stuck = new ArrayList<>();
        List<SendReservation> unused = new ArrayList<>();
        List<SendReservation> admitted;
        Duration limit;
        synchronized (this) {
            if (normalQueue.isEmpty() && demotedQueue.isEmpty()) {
                return;
            }
            limit = stuckLimit();
            long now = nanoTime.getAsLong();
            long needed = waitingBytes;
            for (Iterator<SendReservation> oldest = holders.iterator(); needed > 0 && oldest.hasNext(); ) {
                SendReservation holder = oldest.next();
                boolean isStuck = now - holder.lastProgressNanos > limit.toNanos();
                if (isStuck && holder.state == State.ADMITTED) {
                    unused.add(holder);
                } else if (isStuck && !holder.isEnding) {
                    holder.isEnding = true;
                    stuck.add(holder);
                    holder.connection.demote(now);
                }
                needed -= isStuck || holder.isEnding ? holder.bytes : 0;
            }
            List.copyOf(demotedQueue).forEach(connection -> connection.restoreIfDue(now));
            // Try again to grant reservations. Demotions change the queue order, and the message that is now first may
            // be small enough to fit.
            admitted = admit();
        }
        admitted.forEach(reservation -> reservation.onAdmitted.run());
        unused.forEach(SendReservation::leave);
        stuck.forEach(reservation -> reservation.onStuck.run());
        if (!stuck.isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "Some clients stopped reading a large message for {0} ms while other calls were waiting for memory: ended {1} of their calls",
                    limit.toMillis(),
                    stuck.size());
        }
    }

    /**
     * Returns how long a client may stop reading before its call is ended. The more memory other calls are waiting for,
     * the shorter this time is.
     */
    private Duration stuckLimit() {
        Duration shared = STUCK_MAX.dividedBy(1 + waitingBytes / memory.limit());
        return shared.compareTo(STUCK_MIN) < 0 ? STUCK_MIN : shared;
    }

    /**
     * Grants reservations in queue order while they fit, and returns them. The caller must run their {@code onAdmitted}
     * callbacks after releasing the lock.
     */
    private List<SendReservation> admit() {
        List<SendReservation> admitted = new ArrayList<>();
        while (!normalQueue.isEmpty() || !demotedQueue.isEmpty()) {
            Connection first = (normalQueue.isEmpty() ? demotedQueue : normalQueue).getFirst();
            SendReservation next = first.waiting.getFirst();
            if (!memory.tryAcquire(next.bytes)) {
                break;
            }
            first.waiting.remove(next);
            first.queueAgain(first.isDemoted);
            waitingBytes -= next.bytes;
            holders.add(next);
            next.lastProgressNanos = nanoTime.getAsLong();
            next.state = State.ADMITTED;
            admitted.add(next);
        }
        return admitted;
    }

    /** The waiting calls of one connection. Guarded by the {@link LargeSendBudget} lock. */
    final class Connection {

        /** The pending reservations, in arrival order. */
        private final SequencedSet<SendReservation> waiting = new LinkedHashSet<>();

        private boolean isDemoted;
        private long demotedNanos;

        private Connection() {}

        /**
         * Creates the reservation state for one call, which initially holds no memory.
         *
         * @param onAdmitted runs on any thread when a pending reservation is granted
         * @param onStuck runs on any thread to end the call immediately; the call must then invoke {@link SendReservation#end}
         */
        SendReservation newReservation(Runnable onAdmitted, Runnable onStuck) {
            return new SendReservation(this, onAdmitted, onStuck);
        }

        private void add(SendReservation reservation) {
            waiting.add(reservation);
            queue().add(this);
            if (isDemoted) {
                restoreIfDue(nanoTime.getAsLong());
            }
        }

        private boolean remove(SendReservation reservation) {
            boolean wasWaiting = waiting.remove(reservation);
            if (waiting.isEmpty()) {
                queue().remove(this);
            }
            return wasWaiting;
        }

        private void demote(long now) {
            demotedNanos = now;
            queueAgain(true);
        }

        private void restoreIfDue(long now) {
            if (now - demotedNanos > DEMOTION.toNanos()) {
                queueAgain(false);
            }
        }

        /** Moves this connection to the end of the normal or the demoted queue, or removes it if no call is waiting. */
        private void queueAgain(boolean asDemoted) {
            queue().remove(this);
            isDemoted = asDemoted;
            if (!waiting.isEmpty()) {
                queue().add(this);
            }
        }

        private Set<Connection> queue() {
            return isDemoted ? demotedQueue : normalQueue;
        }
    }

    /** The reservation state of one call. A call reserves memory for one message at a time. */
    final class SendReservation {

        private final Connection connection;
        private final Runnable onAdmitted;
        private final Runnable onStuck;

        /** Written only while holding the {@link LargeSendBudget} lock. */
        private volatile State state = State.OUTSIDE;

        /**
         * The bytes reserved or requested. This field and the following ones are guarded by the {@link LargeSendBudget} lock.
         */
        private int bytes;

        /**
         * The time at which the call last made progress: it got its reservation, it started to send, or its client read
         * data.
         */
        private long lastProgressNanos;

        private boolean isEnding;

        private SendReservation(Connection connection, Runnable onAdmitted, Runnable onStuck) {
            this.connection = connection;
            this.onAdmitted = onAdmitted;
            this.onStuck = onStuck;
        }

        /** Returns whether the call is waiting for a reservation. */
        boolean isWaiting() {
            return state == State.WAITING;
        }

        /** Returns whether the call holds a reservation that it has not used yet. */
        boolean isAdmitted() {
            return state == State.ADMITTED;
        }

        /** Returns whether the reserved message is still being written to the socket. */
        boolean isSending() {
            return state == State.SENDING;
        }

        /**
         * Reserves memory for a message and returns true. If too little memory is free, queues the call and returns
         * false.
         */
        boolean tryReserve(int messageBytes) {
            List<SendReservation> admitted;
            synchronized (LargeSendBudget.this) {
                if (state == State.ENDED || (state == State.ADMITTED && bytes >= messageBytes)) {
                    return state == State.ADMITTED;
                }
                remove();
                bytes = messageBytes;
                waitingBytes += messageBytes;
                connection.add(this);
                state = State.WAITING;
                admitted = admit();
            }
            boolean isAdmitted = admitted.remove(this);
            admitted.forEach(reservation -> reservation.onAdmitted.run());
            return isAdmitted;
        }

        /** Records that the call has started to send the reserved message. */
        void sending() {
            synchronized (LargeSendBudget.this) {
                if (state == State.ENDED) {
                    return;
                }
                if (holders.add(this)) {
                    // endStuck() has just taken this reservation back because it was unused. The message is being sent
                    // after all, so charge its bytes again.
                    memory.charge(bytes);
                }
                lastProgressNanos = nanoTime.getAsLong();
                state = State.SENDING;
            }
        }

        /** Records that the client has read part of the message. */
        void recordProgress() {
            synchronized (LargeSendBudget.this) {
                lastProgressNanos = nanoTime.getAsLong();
            }
        }

        /** Releases the reservation, because the message has been written to the socket or will not be sent. */
        void leave() {
            leave(State.OUTSIDE);
        }

        /** Releases any reservation permanently, because the call has ended. */
        void end() {
            leave(State.ENDED);
        }

        private void leave(State next) {
            List<SendReservation> admitted;
            synchronized (LargeSendBudget.this) {
                if (state == State.ENDED) {
                    return;
                }
                remove();
                state = next;
                admitted = admit();
            }
            admitted.forEach(reservation -> reservation.onAdmitted.run());
        }

        private void remove() {
            if (holders.remove(this)) {
                memory.release(bytes);
            } else if (connection.remove(this)) {
                waitingBytes -= bytes;
            }
        }
    }
}
