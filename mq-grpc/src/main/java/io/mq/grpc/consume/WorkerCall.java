package io.mq.grpc.consume;

import io.grpc.stub.ServerCallStreamObserver;
import io.mq.core.error.BrokerException;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.queue.lease.Membership.LeaveReason;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.session.Session;
import io.mq.grpc.flow.ConsumerPeer;
import io.mq.grpc.flow.ConsumerThrottle;
import io.mq.grpc.flow.FrameSize;
import io.mq.grpc.flow.OutboundFlow;
import io.mq.grpc.wire.StatusMapping;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The base class for streams that deliver leased messages to a queue group worker. Sends one leased batch at a time,
 * while the socket is writable.
 *
 * <p>Confined to the call's event loop, except for {@link #prepareSend} and the methods of {@link Worker}.
 */
abstract class WorkerCall<A> implements Worker {
    private static final int PAUSED = -1;

    /** Each batch costs an fsync. At this size, its encoding still avoids G1's humongous allocations of 512 KiB. */
    private static final int BATCH_BYTES_MAX = 384 << 10;

    final Session session;
    final ServerCallStreamObserver<A> call;
    final Executor loop;
    private final OutboundFlow outbound;
    private final ConsumerThrottle throttle;
    private final FrameSize frameSize;
    private final ConsumerPeer peer = ConsumerPeer.ofCurrentCall();

    /** Null until the worker has joined the group. */
    private Membership membership;

    /** The reason why the worker left. Null while the call is open. */
    private LeaveReason leaveReason;

    /** The leased batch that is waiting for a memory reservation before it can be sent, or null. */
    private LeasedBatch waiting;

    /** True from the moment that the dispatcher hands over a leased batch until the batch is passed to gRPC. */
    private volatile boolean isSending;

    /** The worker's credit, or {@link #PAUSED} while the socket or a quota keeps it from being used. */
    private volatile int capacity;

    private volatile int capacityBytes;
    private volatile long pipelineBytes;

    private CompletableFuture<?> endOfRead = CompletableFuture.completedFuture(null);
    private boolean isDraining;
    private String topic = "";

    private record Prepared(int count, Runnable send) {}

    WorkerCall(
            Session authenticated,
            ServerCallStreamObserver<A> call,
            OutboundFlow outbound,
            Executor loop,
            ScheduledExecutorService timer) {
        this.call = call;
        this.outbound = outbound;
        this.loop = loop;
        this.frameSize = new FrameSize(outbound::isMemoryShort);
        this.session = authenticated.longLived(this::end);
        this.throttle = new ConsumerThrottle(session, timer, () -> loop.execute(this::resume));
        outbound.onAdmitted(() -> loop.execute(this::open));
    }

    /** Returns the number of further messages that the worker is willing to receive. */
    abstract long credit();

    /** Returns the worker's byte credit. A worker without any gets only small batches. */
    long creditBytes() {
        return 0;
    }

    /** Returns the action that sends the messages. Runs on a delivery thread, and may already encode them. */
    abstract Runnable prepareSend(List<LeasedMessage> messages, LeasedBatch leasedBatch);

    /** Called when the worker has joined the group, before the first message is sent. */
    void joined(Membership member) {}

    void ended() {}

    /** Returns whether the call is open only to send its last responses. */
    boolean isSentAway() {
        return false;
    }

    final void join(WorkRequest request, OptionalInt prefetch) {
        topic = request.topic();
        var _ = session.queues()
                .join(request, prefetch, this)
                .whenCompleteAsync(
                        (newMembership, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            } else if (hasEnded()) {
                                newMembership.leave(leaveReason);
                            } else {
                                membership = newMembership;
                                joined(membership);
                                resume();
                            }
                        },
                        loop);
    }

    final boolean hasEnded() {
        return leaveReason != null;
    }

    /**
     * Recomputes the worker's credit, and wakes the dispatcher if credit is available. Call this method whenever the
     * credit may have increased.
     */
    final void resume() {
        updateCapacity();
        if (capacity > 0 || isDraining) {
            membership.resume();
        }
    }

    /** Call before handling a settlement or credit, which clients send together. */
    final void holdGroupCommit() {
        if (endOfRead.isDone()) {
            // The event loop runs its tasks after it has handled all requests that it has read.
            endOfRead = CompletableFuture.runAsync(() -> {}, loop);
            membership.holdUntil(endOfRead);
        }
    }

    private void updateCapacity() {
        boolean isOpen =
                membership != null && !hasEnded() && outbound.isFree() && !throttle.isPausing() && call.isReady();
        pipelineBytes = credit() == Long.MAX_VALUE ? Long.MAX_VALUE : creditBytes();
        capacityBytes = (int) Math.min(creditBytes(), Math.min(frameSize.next(), BATCH_BYTES_MAX));
        capacity = isOpen ? (int) Math.min(credit(), Integer.MAX_VALUE) : PAUSED;
    }

    /**
     * Sends the messages that are ready, within the credit. The worker must have joined.
     *
     * @param dropCredit runs after the last of those messages, before any further message is leased
     */
    final void drain(Runnable dropCredit) {
        isDraining = true;
        updateCapacity();
        membership.drain(() -> {
            isSending = true;
            loop.execute(() -> {
                isDraining = false;
                if (!hasEnded()) {
                    dropCredit.run();
                }
                updateCapacity();
                isSending = false;
            });
        });
    }

    @Override
    public final boolean isBusy() {
        return isSending || capacity == PAUSED || peer.isSilent();
    }

    void drained() {
        outbound.ready();
        frameSize.drained();
        resume();
    }

    @Override
    public final int availableCredit() {
        // A frozen worker would keep further messages until their leases end.
        return isSending || peer.isSilent() ? 0 : Math.max(0, capacity);
    }

    @Override
    public final int availableBytes() {
        return capacityBytes;
    }

    @Override
    public final long pipelineBytes() {
        return pipelineBytes;
    }

    @Override
    public final void take(LeasedBatch leasedBatch) {
        isSending = true;
        loop.execute(() -> {
            waiting = leasedBatch;
            open();
        });
    }

    private void open() {
        LeasedBatch leasedBatch = waiting;
        if (leasedBatch == null || !(hasEnded() || outbound.tryReserve(leasedBatch.bytes()))) {
            return;
        }
        waiting = null;
        if (hasEnded()) {
            leasedBatch.release();
            return;
        }
        var _ = leasedBatch
                .open(messages -> new Prepared(messages.size(), prepareSend(messages, leasedBatch)))
                .whenCompleteAsync(
                        (prepared, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            } else if (hasEnded()) {
                                leasedBatch.release();
                            } else {
                                deliver(prepared, leasedBatch);
                            }
                        },
                        loop);
    }

    private void deliver(Prepared prepared, LeasedBatch leasedBatch) {
        outbound.send(prepared.send);
        peer.probe();
        frameSize.sent(leasedBatch.bytes(), call.isReady());
        throttle.sent(topic, prepared.count, leasedBatch.bytes());
        // Update the capacity before clearing {@code isSending}. Otherwise the dispatcher could read the capacity from
        // before this batch, and lease too many messages.
        updateCapacity();
        isSending = false;
        resume();
    }

    @Override
    public final void end(BrokerException reason) {
        loop.execute(() -> sendAway(reason));
    }

    /** Ends the call at the broker's request. */
    void sendAway(BrokerException reason) {
        fail(reason);
    }

    final void fail(Throwable reason) {
        if (leave(LeaveReason.SENT_AWAY) && !call.isCancelled()) {
            call.onError(StatusMapping.toException(reason));
        }
    }

    /** Ends the call normally. A client that sees the end can delete the group, so the member must be gone by then. */
    final void finish() {
        if (!leave(LeaveReason.FINISHED)) {
            return;
        }
        if (membership == null) {
            call.onCompleted();
        } else {
            var _ = membership.nextStep().thenRunAsync(call::onCompleted, loop);
        }
    }

    public final void cancelled() {
        outbound.end();
        leave(peer.isDropped() || isSentAway() ? LeaveReason.SENT_AWAY : LeaveReason.GONE);
    }

    /** Leaves the group and releases the call's resources. Returns false if the worker has already left. */
    final boolean leave(LeaveReason how) {
        if (hasEnded()) {
            return false;
        }
        leaveReason = how;
        capacity = 0;
        open();
        if (membership != null) {
            membership.leave(how);
        }
        session.close();
        ended();
        return true;
    }
}
