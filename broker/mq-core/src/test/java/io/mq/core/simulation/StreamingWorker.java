package io.mq.core.simulation;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.queue.lease.Worker;
import io.mq.core.simulation.model.Violation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** The protocol layer of a queue stream. Like gRPC's, it sends one batch at a time and reports no credit meanwhile. */
final class StreamingWorker implements Worker {
    /** Longer than a granted lease waits for its turn. */
    private static final Duration SLOW_SEND = Duration.ofMillis(400);

    final Queue<List<LeasedMessage>> responses = new ArrayDeque<>();

    private final World world;
    private final LeasePaths paths;
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private Membership membership;
    private int credit;
    private boolean isSending;

    StreamingWorker(World world, LeasePaths paths) {
        this.paths = paths;
        this.world = world;
    }

    void joined(Membership joined) {
        membership = joined;
    }

    void grant(int messages) {
        world.call("grant a credit of " + messages, broker -> {
            credit += messages;
            membership.resume();
            return membership.nextStep();
        });
    }

    /** Ends the stream, and returns whether it has succeeded in waiting for the leases under way. */
    boolean tryDrainAndLeave() {
        Reply<?> reply = world.call("drain the stream", broker -> {
            membership.drain(() -> {
                credit = 0;
                membership.leave(Membership.LeaveReason.SENT_AWAY);
                drained.complete(null);
            });
            return drained;
        });
        return reply.isOk();
    }

    @Override
    public int availableCredit() {
        return isSending ? 0 : credit;
    }

    @Override
    public long pipelineBytes() {
        return 1 << 20;
    }

    @Override
    public boolean isBusy() {
        return isSending;
    }

    @Override
    public void take(LeasedBatch batch) {
        if (batch.count() > availableCredit()) {
            world.scheduler.fail(new Violation("a stream gets more than its credit", batch.count()));
        }
        credit -= batch.count();
        isSending = true;
        long takenNanos = world.scheduler.nanos();
        var _ = batch.open().whenComplete((messages, failure) -> {
            world.scheduler.requireAlive();
            world.machine.rejectBug(failure == null ? null : Failures.cause(failure));
            send(failure == null ? messages : List.of(), takenNanos);
        });
    }

    private void send(List<LeasedMessage> messages, long takenNanos) {
        responses.add(messages);
        messages.stream().findFirst().ifPresent(first -> paths.delivered(first, takenNanos));
        if (world.scenario.uses(Feature.POWER_CUTS, 2)) {
            world.machine.cutPower();
        }
        world.scheduler.startAfter(world.scenario.chance(3) ? SLOW_SEND.toNanos() : 0, () -> {
            isSending = false;
            membership.resume();
        });
    }

    @Override
    public void end(BrokerException reason) {
        drained.completeExceptionally(reason);
    }
}
