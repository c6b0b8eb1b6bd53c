package io.mq.client.internal.worker;

import com.google.protobuf.ByteString;
import io.mq.client.DeliveryState;
import io.mq.client.MqException;
import io.mq.client.QueueListener;
import io.mq.client.SettlementListener;
import io.mq.client.WorkerConfig;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.stream.ConsumeCall;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Reasons;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.Credit;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.Settlement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The session of a {@link io.mq.client.QueueWorker}, which pushes messages to a listener.
 *
 * <p>The worker enforces its prefetch limit by granting credit. It avoids the protocol's {@code prefetch} field for two
 * reasons. First, the server applies that field per stream, and so ignores leases that the worker still holds from
 * before a reconnect. Second, when a closing worker releases its messages, the server would send them straight back to
 * fill the prefetch again.
 *
 * <p>Confined to the event loop, except for methods marked as thread-safe.
 */
public final class ListenerSession extends WorkerSession {

    private record Key(int partition, ByteString bytes) {}

    private final WorkerCredit credit;
    private final Redeliveries redeliveries = new Redeliveries(leases);
    private final ListenerThreads threads;
    private final SettlementReports reports;
    private ClientLoop.Timer idleCheck = () -> {};

    public ListenerSession(
            WorkerConfig config, QueueListener listener, SettlementListener settlements, Connection connection) {
        super(init(config), connection);
        this.credit = new WorkerCredit(config);
        this.threads = new ListenerThreads(
                listener,
                config.concurrency(),
                connection.callbacks(),
                () -> connection.loop().later(this::advance));
        this.reports = new SettlementReports(settlements, connection.callbacks());
    }

    private static ConsumeInit.Builder init(WorkerConfig config) {
        ConsumeInit.Builder init = ConsumeInit.newBuilder()
                .addTopics(config.topic())
                .setConsumerGroup(config.group())
                .setConsumerId(config.consumerId().orElse(""))
                .setStart(config.start().toProto())
                .setKeyRuns(config.keyRuns())
                .setPriorityOrder(config.priorityOrder());
        config.lease().map(Times::toProto).ifPresent(init::setLease);
        return init;
    }

    @Override
    void onOpened(ConsumeReady ready) {
        credit.onOpened(ready);
        idleCheck.cancel();
        idleCheck = connection.loop().every(WorkerCredit.IDLE_PERIOD, this::checkIdle);
    }

    private void checkIdle() {
        // Giving credit back takes a drain, which would wait for a stalled shard's answer and hold up the other shards.
        if (!leases.settler().isAwaitingResponse()) {
            credit.endPeriod(leases.unsettled().stream()
                    .filter(lease -> lease.successor != null)
                    .count());
            advance();
        }
    }

    @Override
    void onDrained() {
        credit.onDrained();
    }

    @Override
    void onLeased(List<Lease> arrived, ReceiveResponse response) {
        Map<Key, Lease> lastOfKey = new HashMap<>();
        List<Lease> firsts = new ArrayList<>();
        for (int i = 0; i < arrived.size(); i++) {
            Lease lease = arrived.get(i);
            io.mq.proto.Message message = response.getMessages(i);
            Lease before =
                    message.hasKey() ? lastOfKey.put(new Key(message.getPartition(), message.getKey()), lease) : null;
            if (before == null) {
                firsts.add(lease);
            } else {
                before.successor = lease;
            }
        }
        redeliveries.match(arrived);
        firsts.replaceAll(redeliveries::admit);
        firsts.removeIf(first -> first == null);
        if (credit.onLeased(arrived.size(), response.getMaxAttempts()) || closing) {
            leases.dropAllUnstarted();
        }
        threads.submit(firsts);
    }

    @Override
    void onStale(List<Lease> stale) {
        credit.setSlow(true);
        stale.forEach(leases::dropFrom);
    }

    @Override
    void onConfirmed(Lease lease) {
        threads.submit(List.of(lease));
    }

    @Override
    void onSettled(Lease lease, DeliveryState state, MqException failure) {
        if (failure != null && lease.hasAck() && failure.reason().equals(Reasons.LEASE_LOST)) {
            redeliveries.onAckRefused(lease);
        }
        if (!lease.job.isReported) {
            lease.job.isReported = true;
            reports.add(lease.job.first.message, state, failure);
        }
    }

    @Override
    void advance() {
        if (stream.isClosed()) {
            return;
        }
        for (ListenerThreads.Finished finished : threads.takeFinished()) {
            onFinished(finished.lease().job, finished.settlement());
        }
        if (stream.isOpen()) {
            send(stream.currentCall());
        }
        reports.flush();
        if (closing && leases.isEmpty()) {
            shutDown(Errors.closed("the worker"));
        }
    }

    private void onFinished(Job job, Settlement settlement) {
        Lease lease = job.lease();
        job.isFinished = true;
        if (lease.isTransacted()) {
            leases.removeTransacted(lease);
        } else {
            leases.settle(lease, job.afterLateJoin(settlement));
        }
        if (credit.isSlow()) {
            credit.setSlow(job.first.response.isTooLateToStart(System.nanoTime()));
        }
        if (!lease.equals(job.first) && !lease.isReturning()) {
            // The listener's thread knows only the key run of the first lease.
            resume(lease.successor);
        }
        resume(job.waiting);
    }

    private void resume(Lease head) {
        Lease next = redeliveries.admit(head);
        if (next != null) {
            threads.submit(List.of(next));
        }
    }

    private void send(ConsumeCall call) {
        // Revoke first, or the surplus credit would bring released messages straight back.
        if (!closing && credit.tryRevoke(leases.countWithoutSettlementSent())) {
            call.send(Credit.newBuilder().setRevoke(true).build());
            call.drain();
        }
        leases.send(call);
        if (closing || !stream.isOpen() || leases.settler().isCatchingUp()) {
            return;
        }
        Credit more = credit.take(leases.countWithoutSettlementSent());
        if (more != null) {
            call.send(more);
        }
    }

    /** Starts a graceful shutdown, which ends when all leases are settled or after {@code atMost}. Thread-safe. */
    public void finish(Duration atMost) {
        threads.stop();
        connection.loop().later(() -> {
            ClientLoop.Timer _ = connection.loop().after(atMost, () -> shutDown(Errors.closed("the worker")));
            closing = true;
            leases.dropAllUnstarted();
            advance();
        });
    }

    @Override
    void onShutDown(MqException why, CompletableFuture<Void> departure) {
        idleCheck.cancel();
        threads.close();
        if (closing) {
            var _ = departure.thenRun(() -> reports.afterAll(() -> ended.complete(null)));
        } else {
            reports.afterAll(() -> ended.completeExceptionally(why));
        }
    }

    /**
     * Returns whether the caller is running in a listener or on the event loop. The worker's shutdown waits for those
     * threads, so they would deadlock if they waited for the shutdown. Thread-safe.
     */
    public boolean needsCurrentThread() {
        return threads.isCurrent() || reports.isCurrent() || connection.loop().isCurrent();
    }
}
