package io.mq.grpc;

import io.mq.core.memory.MemoryAccount;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The memory in which large messages wait for their sockets, of all calls together: gRPC copies a message whole before
 * the socket has taken any of it. A call that finds no room waits for its turn. One that holds room while its client
 * takes nothing is ended, if others wait. Smaller pieces count in the {@link SendBuffers}.
 *
 * <p>Connections take turns, one call each. A connection that had a call ended comes after all others for a while.
 *
 * <p>Safe for use by any thread.
 */
final class SendRoom {

    /** How long a client may take nothing while few others wait. */
    static final Duration STUCK_MAX = Duration.ofSeconds(10);

    /** The same while many do. */
    static final Duration STUCK_MIN = Duration.ofSeconds(2);

    /** How long a connection comes last after a call of it was ended. Limited, so that its other calls do not starve. */
    static final Duration DEMOTION = Duration.ofMinutes(1);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Logger LOG = System.getLogger(SendRoom.class.getName());

    private final MemoryAccount memory;
    private final LongSupplier nanoTime;

    /** Guarded by {@code this}, with all that follows. */
    private long waitingBytes;

    /** Those that hold room, in the order in which they got it. */
    private final Set<Place> holders = new LinkedHashSet<>();

    /** The connections that have waiting calls, in the order of their turns. */
    private final Set<Connection> turns = new LinkedHashSet<>();

    /** The same for demoted connections, which are served only while {@link #turns} is empty. */
    private final Set<Connection> lastTurns = new LinkedHashSet<>();

    private enum State {
        /** Neither has room nor waits for some. */
        OUTSIDE,
        WAITING,
        /** Has room and has not sent yet what it is for. */
        ADMITTED,
        SENDING,
        ENDED
    }

    /** @param memory a single message that is larger than its limit goes when no other is there */
    SendRoom(MemoryAccount memory, LongSupplier nanoTime) {
        this.memory = memory;
        this.nanoTime = nanoTime;
    }

    /** To be called once for each connection; it need not be closed. */
    Connection connection() {
        return new Connection();
    }

    void startOn(ScheduledExecutorService scheduler) {
        var untilShutdown = scheduler.scheduleWithFixedDelay(
                this::endStuck, CHECK_INTERVAL.toNanos(), CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Has calls ended whose clients take nothing, no more than the others need; to be called regularly. */
    void endStuck() {
        List<Place> stuck = new ArrayList<>();
        List<Place> unused = new ArrayList<>();
        List<Place> admitted;
        Duration limit;
        synchronized (this) {
            if (turns.isEmpty() && lastTurns.isEmpty()) {
                return;
            }
            limit = stuckLimit();
            long now = nanoTime.getAsLong();
            long needed = waitingBytes;
            for (Iterator<Place> oldest = holders.iterator(); needed > 0 && oldest.hasNext(); ) {
                Place holder = oldest.next();
                boolean isStuck = now - holder.movedNanos > limit.toNanos();
                if (isStuck && holder.state == State.ADMITTED) {
                    unused.add(holder);
                } else if (isStuck && !holder.isEnding) {
                    holder.isEnding = true;
                    stuck.add(holder);
                    holder.connection.demote(now);
                }
                needed -= isStuck || holder.isEnding ? holder.bytes : 0;
            }
            List.copyOf(lastTurns).forEach(connection -> connection.restoreIfDue(now));
            // Another call may be first now, and fit.
            admitted = admit();
        }
        admitted.forEach(place -> place.onAdmitted.run());
        unused.forEach(Place::leave);
        stuck.forEach(place -> place.onStuck.run());
        if (!stuck.isEmpty()) {
            LOG.log(
                    Level.INFO,
                    "Clients that took nothing of a large message for {0} ms while others waited for its memory: ended {1} of their calls",
                    limit.toMillis(),
                    stuck.size());
        }
    }

    /** The shorter, the more often the room has to be filled for all that wait. */
    private Duration stuckLimit() {
        Duration shared = STUCK_MAX.dividedBy(1 + waitingBytes / memory.limit());
        return shared.compareTo(STUCK_MIN) < 0 ? STUCK_MIN : shared;
    }

    /** Admits those whose turn it is; the caller tells them, without the lock. */
    private List<Place> admit() {
        List<Place> admitted = new ArrayList<>();
        while (!turns.isEmpty() || !lastTurns.isEmpty()) {
            Connection first = (turns.isEmpty() ? lastTurns : turns).iterator().next();
            Place next = first.waiting.iterator().next();
            if (!memory.tryAcquire(next.bytes)) {
                break;
            }
            first.waiting.remove(next);
            first.queueAgain(first.isDemoted);
            waitingBytes -= next.bytes;
            holders.add(next);
            next.movedNanos = nanoTime.getAsLong();
            next.state = State.ADMITTED;
            admitted.add(next);
        }
        return admitted;
    }

    /** The calls of one connection. Guarded by the room's lock. */
    final class Connection {

        /** In the order in which they came. */
        private final Set<Place> waiting = new LinkedHashSet<>();

        private boolean isDemoted;
        private long demotedNanos;

        private Connection() {}

        /**
         * The place of a call, outside at first.
         *
         * @param onAdmitted run by any thread when the call no longer waits
         * @param onStuck run by any thread to end the call at once, which then has to {@link Place#end}
         */
        Place place(Runnable onAdmitted, Runnable onStuck) {
            return new Place(this, onAdmitted, onStuck);
        }

        private void add(Place place) {
            waiting.add(place);
            queue().add(this);
            if (isDemoted) {
                restoreIfDue(nanoTime.getAsLong());
            }
        }

        private boolean remove(Place place) {
            boolean wasWaiting = waiting.remove(place);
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

        /** Goes to the end of a queue, if it still has waiting calls. */
        private void queueAgain(boolean asDemoted) {
            queue().remove(this);
            isDemoted = asDemoted;
            if (!waiting.isEmpty()) {
                queue().add(this);
            }
        }

        private Set<Connection> queue() {
            return isDemoted ? lastTurns : turns;
        }
    }

    /** The place of one call, which has one message at a time in the room. */
    final class Place {

        private final Connection connection;
        private final Runnable onAdmitted;
        private final Runnable onStuck;

        /** Written while holding the room's lock. */
        private volatile State state = State.OUTSIDE;

        /** What it holds or waits for. Guarded by the room's lock, with all that follows. */
        private int bytes;

        /** When the client last took something. */
        private long movedNanos;

        private boolean isEnding;

        private Place(Connection connection, Runnable onAdmitted, Runnable onStuck) {
            this.connection = connection;
            this.onAdmitted = onAdmitted;
            this.onStuck = onStuck;
        }

        /** Whether it waits for its turn. */
        boolean isWaiting() {
            return state == State.WAITING;
        }

        /** Whether it has room that it has not used yet. */
        boolean isAdmitted() {
            return state == State.ADMITTED;
        }

        /** Whether the socket has yet to take the message that is in the room. */
        boolean isSending() {
            return state == State.SENDING;
        }

        /** Whether there is room for a message; if not, the place waits for it. */
        boolean enter(int messageBytes) {
            List<Place> admitted;
            synchronized (SendRoom.this) {
                if (state == State.ENDED || state == State.ADMITTED && bytes >= messageBytes) {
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
            admitted.forEach(place -> place.onAdmitted.run());
            return isAdmitted;
        }

        /** The message is on its way, in the room that it was given. */
        void sending() {
            synchronized (SendRoom.this) {
                if (state == State.ENDED) {
                    return;
                }
                if (holders.add(this)) {
                    // It was taken for unused just now.
                    memory.charge(bytes);
                }
                movedNanos = nanoTime.getAsLong();
                state = State.SENDING;
            }
        }

        /** The client has taken some of the message. */
        void moved() {
            synchronized (SendRoom.this) {
                movedNanos = nanoTime.getAsLong();
            }
        }

        /** Gives the room back: the socket has taken the message, or none is sent. */
        void leave() {
            leave(State.OUTSIDE);
        }

        /** The call is over. */
        void end() {
            leave(State.ENDED);
        }

        private void leave(State next) {
            List<Place> admitted;
            synchronized (SendRoom.this) {
                if (state == State.ENDED) {
                    return;
                }
                remove();
                state = next;
                admitted = admit();
            }
            admitted.forEach(place -> place.onAdmitted.run());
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
