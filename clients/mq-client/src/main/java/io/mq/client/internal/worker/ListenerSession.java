package io.mq.client.internal.worker;

import com.google.protobuf.ByteString;
import io.mq.client.DeliveryState;
import io.mq.client.MqException;
import io.mq.client.QueueListener;
import io.mq.client.SettlementListener;
import io.mq.client.WorkerConfig;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.Credit;
import io.mq.proto.ReceiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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

    /** An effectively unlimited byte credit. A worker limits only the number of messages. */
    private static final long CREDIT_BYTES = Long.MAX_VALUE / 4;

    private record Key(int partition, ByteString bytes) {}

    private final int prefetch;
    private final ListenerThreads threads;
    private final SettlementReports reports;

    public ListenerSession(
            WorkerConfig config, QueueListener listener, SettlementListener settlements, Connection connection) {
        super(init(config), connection);
        this.prefetch = config.prefetch();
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
        giveCredit(prefetch - leases.countWithoutSettlementSent(), CREDIT_BYTES);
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
        threads.submit(firsts);
        if (closing) {
            leases.dropAllUnstarted();
        }
    }

    @Override
    void onConfirmed(Lease lease) {
        threads.submit(List.of(lease));
    }

    @Override
    void onSettled(Lease lease, DeliveryState state, MqException failure) {
        reports.add(lease.message, state, failure);
    }

    @Override
    void advance() {
        if (stream.isClosed()) {
            return;
        }
        int transacted = 0;
        for (ListenerThreads.Finished finished : threads.takeFinished()) {
            if (finished.lease().isTransacted()) {
                leases.removeTransacted(finished.lease());
                transacted++;
            } else {
                leases.settle(finished.lease(), finished.settlement());
            }
        }
        if (stream.isOpen()) {
            int freed = transacted + leases.settler().send(stream.currentCall());
            giveCredit(freed, 0);
        }
        reports.flush();
        if (closing && leases.isEmpty()) {
            shutDown(Errors.closed("the worker"));
        }
    }

    private void giveCredit(long messages, long bytes) {
        if (!closing && stream.isOpen() && (messages > 0 || bytes > 0)) {
            stream.currentCall()
                    .send(Credit.newBuilder()
                            .setMessages(messages)
                            .setBytes(bytes)
                            .build());
        }
    }

    /** Starts a graceful shutdown, which ends when all leases are settled or after {@code atMost}. Thread-safe. */
    public void finish(Duration atMost) {
        threads.stop();
        connection.loop().later(() -> {
            ClientLoop.Timer unused = connection.loop().after(atMost, () -> shutDown(Errors.closed("the worker")));
            closing = true;
            leases.dropAllUnstarted();
            advance();
        });
    }

    @Override
    void onShutDown(MqException why) {
        threads.close();
        reports.afterAll(closing ? () -> ended.complete(null) : () -> ended.completeExceptionally(why));
    }

    /**
     * Returns whether the caller is running in a listener or on the event loop. The worker's shutdown waits for those
     * threads, so they would deadlock if they waited for the shutdown. Thread-safe.
     */
    public boolean needsCurrentThread() {
        return threads.isCurrent() || reports.isCurrent() || connection.loop().isCurrent();
    }
}
