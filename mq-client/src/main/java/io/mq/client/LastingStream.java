package io.mq.client;

import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A producer's or consumer's stream to the server: one call after the other, since each may be lost.
 *
 * <p>Confined to the loop, but for {@link #firstOutcome}.
 *
 * @param <C> the call
 */
final class LastingStream<C extends LastingStream.Call> {

    private static final Logger LOG = System.getLogger(MqClient.class.getName());

    /** With the backoff, this many failures in a row take longer than a failover. */
    private static final int FAILURES_LOGGED_AT = 8;

    /** Longer than an election, for which a node holds a call back. */
    private static final Duration STRAY_LIFE = Duration.ofSeconds(15);

    /** A call as this class needs it. */
    interface Call {

        void halfClose();

        /** Ends the call. Its owner is told, also where it has made another call since. */
        void cancel(String why);
    }

    /** The producer or consumer that the stream belongs to; called on the loop. */
    interface Owner<C> {

        /** Makes a call without starting it. */
        C create();

        /** Starts the call. Where there is no connection, the call ends before this returns. */
        void start(C call);

        /** The call was lost with the answers that were still to come. Another call follows. */
        void interrupted();

        /** Whether a call that a server passes on to the leader is worth ending for one that goes there straight. */
        default boolean mindsDetours() {
            return true;
        }
    }

    private final Connection connection;
    private final Owner<C> owner;
    private final Backoff reconnect;
    private final FirstStream first = new FirstStream();

    private final Route.Traveller traveller = this::reroute;

    private C call;

    /** The channel of the present call. */
    private ManagedChannel channel;

    private boolean open;
    private boolean closed;

    /** Calls that have failed since one was open. */
    private long failures;

    /** When calls were given up before they opened. A node that passes such a call on may deliver it after its successor. */
    private final Queue<Long> strayNanos = new ArrayDeque<>();

    /** Cancels a call that does not open in time, or starts the next one. */
    private ClientLoop.Timer timer = () -> {};

    LastingStream(Connection connection, Owner<C> owner) {
        this.connection = connection;
        this.owner = owner;
        this.reconnect = connection.backoff();
    }

    /** Completes when the first call is open; fails if none is within the deadline. Safe for use by any thread. */
    CompletableFuture<Void> firstOutcome() {
        return first.outcome();
    }

    void start() {
        first.begin(connection);
        connection.watch().start();
        connection.route().add(traveller);
        connection.route().whenKnown(this::call);
    }

    private void call() {
        if (closed) {
            return;
        }
        connection.wake();
        channel = connection.channel();
        C attempt = owner.create();
        call = attempt;
        timer = connection.loop().after(connection.deadline(), () -> {
            noteGivenUp();
            attempt.cancel("the server does not answer");
        });
        owner.start(attempt);
    }

    /** The present call; or null. */
    C present() {
        return call;
    }

    /** Whether the server has taken the present call. */
    boolean isOpen() {
        return open;
    }

    /**
     * The server has taken the present call.
     *
     * @param action runs before {@link #firstOutcome} completes
     */
    void opened(Runnable action) {
        timer.cancel();
        reconnect.reset();
        failures = 0;
        open = true;
        action.run();
        first.opened();
        connection.watch().signedIn();
    }

    /**
     * Whether the server has ended the present call, which it had taken, because the caller's sign-in is over. The next call
     * may sign in anew.
     */
    boolean isSignInOver(MqException why) {
        return open && why.code() == Code.UNAUTHENTICATED;
    }

    /** Whether a consumer whose present call has ended so may get on with another. */
    boolean isWorthAnotherCall(MqException why) {
        return Errors.isRetryable(why.code()) || why.reason().equals(Reasons.SUBSCRIBER_STALLED) || isSignInOver(why);
    }

    /** The present call has ended for a reason that may be gone at the next attempt. */
    void lost(MqException why) {
        first.failedForNow(why);
        if (++failures == FAILURES_LOGGED_AT) {
            LOG.log(Level.WARNING, "A stream to the server keeps failing, and is retried: {0}", why.getMessage());
        }
        forget();
        callAfter(why.retryAfter().orElseGet(reconnect::next));
    }

    /** Ends the present call, if there is one, and makes another. */
    void restart(String why) {
        if (call == null) {
            return;
        }
        C old = call;
        noteGivenUp();
        forget();
        old.cancel(why);
        callAfter(reconnect.next());
    }

    private void noteGivenUp() {
        forgetOldStrays();
        if (!open) {
            strayNanos.add(System.nanoTime());
        }
    }

    /** Whether a call that was given up may just have reached the server; true once for each. */
    boolean tryBlameStray() {
        forgetOldStrays();
        return strayNanos.poll() != null;
    }

    private void forgetOldStrays() {
        strayNanos.removeIf(nanos -> System.nanoTime() - nanos > STRAY_LIFE.toNanos());
    }

    private void reroute(ManagedChannel silent) {
        boolean mayStay = channel == connection.channel() || (channel == connection.any() && !owner.mindsDetours());
        if (channel == silent || !mayStay) {
            restart("there is a better way to the leader");
        }
    }

    private void forget() {
        timer.cancel();
        call = null;
        open = false;
        owner.interrupted();
    }

    private void callAfter(Duration delay) {
        timer = connection.loop().after(delay, this::call);
    }

    /**
     * Makes no more calls and ends the present one.
     *
     * @param why the failure of {@link #firstOutcome}, if that has not completed
     * @param inOrder whether nothing waits for an answer, so that the call can end without being cancelled
     */
    void close(MqException why, boolean inOrder) {
        C last = call;
        boolean isToFinish = open && inOrder;
        closed = true;
        connection.route().remove(traveller);
        timer.cancel();
        call = null;
        open = false;
        if (last != null && isToFinish) {
            last.halfClose();
        } else if (last != null) {
            last.cancel(why.getMessage());
        }
        first.failedForGood(why);
    }

    boolean isClosed() {
        return closed;
    }
}
