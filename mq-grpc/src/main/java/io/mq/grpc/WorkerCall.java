package io.mq.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.mq.core.error.BrokerException;
import io.mq.core.queue.LeasedMessage;
import io.mq.core.queue.Membership;
import io.mq.core.queue.Membership.Parting;
import io.mq.core.queue.Parcel;
import io.mq.core.queue.WorkRequest;
import io.mq.core.queue.Worker;
import io.mq.core.session.Session;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The base class for streams that deliver leased messages to a queue group worker. Sends one leased batch at a time,
 * while the socket is writable.
 *
 * <p>Confined to the call's event loop, except for the methods of {@link Worker}.
 */
abstract class WorkerCall<A> implements Worker {
    final Session session;
    final ServerCallStreamObserver<A> call;
    final Executor loop;
    private final Outlet outlet;
    private final ConsumerPace pace;

    /** Null until the worker has joined the group. */
    private Membership membership;

    /** The reason why the worker left. Null while the call is open. */
    private Parting parting;

    /** The leased batch that is waiting for send memory, or null. */
    private Parcel waiting;

    /** Whether the dispatcher has handed over a leased batch that has not been passed to gRPC yet. */
    private volatile boolean isSending;

    private volatile int room;

    WorkerCall(
            Session signedIn,
            ServerCallStreamObserver<A> call,
            Outlet outlet,
            Executor loop,
            ScheduledExecutorService timer) {
        this.call = call;
        this.outlet = outlet;
        this.loop = loop;
        this.session = signedIn.lasting(this::end);
        this.pace = new ConsumerPace(session, timer, () -> loop.execute(this::resume));
        outlet.onAdmitted(() -> loop.execute(this::open));
    }

    /** Returns the number of further messages that the worker is willing to receive. */
    abstract long credit();

    abstract void send(List<LeasedMessage> messages, Parcel parcel);

    /** Called when the worker has joined the group, before the first message is sent. */
    void joined() {}

    void ended() {}

    final void join(WorkRequest request, OptionalInt prefetch) {
        var unused = session.queues()
                .join(request, prefetch, this)
                .whenCompleteAsync(
                        (taken, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            } else if (hasEnded()) {
                                taken.leave(parting);
                            } else {
                                membership = taken;
                                joined();
                                resume();
                            }
                        },
                        loop);
    }

    final boolean hasEnded() {
        return parting != null;
    }

    /**
     * Recomputes the available credit and wakes the dispatcher if there is any. Call whenever it may have increased.
     */
    final void resume() {
        measureRoom();
        if (room > 0) {
            membership.resume();
        }
    }

    private void measureRoom() {
        boolean isOpen = membership != null && !hasEnded() && outlet.isFree() && !pace.isPausing() && call.isReady();
        room = isOpen ? (int) Math.min(credit(), Integer.MAX_VALUE) : 0;
    }

    void drained() {
        outlet.ready();
        resume();
    }

    @Override
    public final int room() {
        return isSending ? 0 : room;
    }

    @Override
    public final void take(Parcel parcel) {
        isSending = true;
        loop.execute(() -> {
            waiting = parcel;
            open();
        });
    }

    private void open() {
        Parcel parcel = waiting;
        if (parcel == null || !(hasEnded() || outlet.hasRoom(parcel.bytes()))) {
            return;
        }
        waiting = null;
        if (hasEnded()) {
            parcel.release();
            return;
        }
        var unused = parcel.open()
                .whenCompleteAsync(
                        (messages, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            } else if (hasEnded()) {
                                parcel.release();
                            } else {
                                hand(messages, parcel);
                            }
                        },
                        loop);
    }

    private void hand(List<LeasedMessage> messages, Parcel parcel) {
        outlet.send(() -> send(messages, parcel));
        pace.sent(messages.size(), parcel.bytes());
        // Update the credit before clearing {@code isSending}, so that the dispatcher never sees a stale value.
        measureRoom();
        isSending = false;
        resume();
    }

    @Override
    public final void end(BrokerException reason) {
        loop.execute(() -> fail(reason));
    }

    final void fail(Throwable reason) {
        if (leave(Parting.SENT_AWAY) && !call.isCancelled()) {
            call.onError(StatusMapping.toException(reason));
        }
    }

    public final void cancelled() {
        outlet.end();
        leave(Parting.GONE);
    }

    /** Leaves the group and releases the call's resources. Returns false if the worker has already left. */
    final boolean leave(Parting how) {
        if (hasEnded()) {
            return false;
        }
        parting = how;
        room = 0;
        open();
        if (membership != null) {
            membership.leave(how);
        }
        session.close();
        ended();
        return true;
    }
}
