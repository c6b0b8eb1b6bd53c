package io.mq.client.internal.worker;

import io.mq.client.MqException;
import io.mq.client.QueueListener;
import io.mq.client.QueueWorker;
import io.mq.client.SettlementListener;
import io.mq.client.WorkerConfig;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.stream.ConsumeCall;
import io.mq.client.internal.stream.ConsumeMethod;
import io.mq.client.internal.stream.ConsumeMethod.Event;
import io.mq.client.internal.stream.HeartbeatMonitor;
import io.mq.client.internal.stream.ReconnectingStream;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Credit;
import io.mq.proto.ReceiveResponse;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The client side of the queue protocol for one worker, across reconnects.
 *
 * <p>The worker enforces its prefetch limit by granting credit. It avoids the protocol's {@code prefetch} field for two
 * reasons. First, the server applies that field per stream, and so ignores leases that the worker still holds from
 * before a reconnect. Second, when a closing worker releases its messages, the server would send them straight back to
 * fill the prefetch again.
 *
 * <p>Confined to the event loop, except for methods marked as thread-safe.
 */
public final class WorkerSession implements ConsumeCall.Owner, ReconnectingStream.Owner<ConsumeCall> {

    private static final Logger LOG = System.getLogger(QueueWorker.class.getName());

    /** An effectively unlimited byte credit. A worker limits only the number of messages. */
    private static final long CREDIT_BYTES = Long.MAX_VALUE / 4;

    /**
     * How often the worker renews leases that it received before a reconnect. When the server notices that the old
     * stream has ended, it shortens those leases to 2 s. That can happen at any moment, so this interval must be below
     * 2 s.
     */
    private static final Duration INHERITED_RENEWAL = Duration.ofSeconds(1);

    /**
     * How many times per lease duration the worker checks for leases to renew. For example, a 30 s lease is due for
     * renewal after 10 s and is checked every 5 s, so it is renewed within 15 s.
     */
    private static final int CHECKS_PER_LEASE = 6;

    private final WorkerConfig config;
    private final Connection connection;
    private final ReconnectingStream<ConsumeCall> stream;
    private final HeartbeatMonitor heartbeatMonitor;
    private final ListenerThreads threads;
    private final SettlementReports reports;
    private final HeldLeases leases;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private String consumerId;

    /** The shortest lease duration that the server has granted, or null before the first message. */
    private Duration shortestLease;

    private ClientLoop.Timer renewals = () -> {};
    private ClientLoop.Timer inheritedRenewal = () -> {};
    private boolean closing;

    public WorkerSession(
            WorkerConfig config, QueueListener listener, SettlementListener settlements, Connection connection) {
        this.config = config;
        this.connection = connection;
        this.stream = new ReconnectingStream<>(connection, this);
        this.heartbeatMonitor = new HeartbeatMonitor(connection.loop(), stream);
        this.threads = new ListenerThreads(
                listener,
                config.concurrency(),
                connection.callbacks(),
                () -> connection.loop().later(this::advance));
        this.reports = new SettlementReports(settlements, connection.callbacks());
        this.leases = new HeldLeases(connection, threads, reports, this::advance);
        this.consumerId = config.consumerId().orElse("");
    }

    /** Opens the first stream. The returned future fails if no stream opens within the deadline. Thread-safe. */
    public CompletableFuture<Void> open() {
        connection.loop().execute(stream::start);
        return stream.firstOutcome();
    }

    @Override
    public ConsumeCall create() {
        return ConsumeCall.create(connection, ConsumeMethod.DESCRIPTOR, this);
    }

    @Override
    public void start(ConsumeCall call) {
        ConsumeInit.Builder init = ConsumeInit.newBuilder()
                .setAckMode(io.mq.proto.AckMode.QUEUE)
                .addTopics(config.topic())
                .setConsumerGroup(config.group())
                .setConsumerId(consumerId)
                .setStart(config.start().toProto())
                .setKeyRuns(config.keyRuns());
        config.lease().map(Times::toProto).ifPresent(init::setLease);
        call.start(init.build());
    }

    /**
     * A worker does not restart its call just to connect directly to the leader. A restart cancels the call, which
     * would cost every in-flight message a delivery attempt.
     */
    @Override
    public boolean prefersDirectConnection() {
        return false;
    }

    @Override
    public void received(ConsumeCall from, Event event) {
        if (from != stream.currentCall()) {
            return;
        }
        heartbeatMonitor.onMessageReceived();
        ConsumeResponse response = event.response();
        if (response.hasLeased()) {
            leased(response.getLeased());
        } else if (response.hasSettled()) {
            leases.settler().onResponse(response.getSettled());
        } else if (response.hasReady()) {
            stream.opened(() -> opened(response.getReady()));
        }
        advance();
    }

    private void opened(ConsumeReady ready) {
        consumerId = ready.getConsumerId();
        heartbeatMonitor.start(ready);
        renewInherited();
        giveCredit(stream.currentCall(), config.prefetch() - leases.countWithoutSettlementSent(), CREDIT_BYTES);
    }

    private void renewInherited() {
        if (leases.renewInherited()) {
            inheritedRenewal = connection.loop().after(INHERITED_RENEWAL, () -> {
                renewInherited();
                advance();
            });
        }
    }

    private void leased(ReceiveResponse leased) {
        leases.receive(leased);
        if (closing) {
            leases.dropAllUnstarted();
        }
        Duration lease = Times.of(leased.getLease());
        if (shortestLease == null || lease.compareTo(shortestLease) < 0) {
            shortestLease = lease;
            renewals.cancel();
            renewals = connection.loop().every(lease.dividedBy(CHECKS_PER_LEASE), () -> {
                leases.renewDue();
                advance();
            });
        }
    }

    /**
     * Runs after every event. Sends pending settlements and credit, reports results, and finishes a close once no
     * leases remain.
     */
    private void advance() {
        if (stream.isClosed()) {
            return;
        }
        leases.collectSettlements();
        if (stream.isOpen()) {
            ConsumeCall call = stream.currentCall();
            giveCredit(call, leases.settler().send(call), 0);
        }
        reports.flush();
        if (closing && leases.isEmpty()) {
            shutDown(Errors.closed("the worker"));
        }
    }

    private void giveCredit(ConsumeCall call, long messages, long bytes) {
        if (!closing && (messages > 0 || bytes > 0)) {
            call.send(Credit.newBuilder().setMessages(messages).setBytes(bytes).build());
        }
    }

    @Override
    public void ended(ConsumeCall from, MqException why) {
        if (from != stream.currentCall()) {
            return;
        }
        if (stream.shouldReconnect(why)) {
            stream.lost(why);
            return;
        }
        if (stream.firstOutcome().isDone()) {
            LOG.log(Level.WARNING, "A worker of group {0} has stopped: {1}", config.group(), why.getMessage());
        }
        shutDown(why);
    }

    @Override
    public void interrupted() {
        heartbeatMonitor.stop();
        inheritedRenewal.cancel();
        leases.interrupted();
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

    private void shutDown(MqException why) {
        if (stream.isClosed()) {
            return;
        }
        heartbeatMonitor.stop();
        renewals.cancel();
        inheritedRenewal.cancel();
        // If any lease is unsettled, cancel the call, so that the server counts a delivery attempt for its message. A
        // graceful close would requeue the message without counting one, so a message that makes every listener hang
        // would never be dead-lettered.
        stream.close(why, leases.isEmpty());
        leases.abandonAll(why);
        threads.close();
        reports.afterAll(closing ? () -> ended.complete(null) : () -> ended.completeExceptionally(why));
    }

    /** Returns a future that completes when the worker has stopped. Thread-safe. */
    public CompletableFuture<Void> end() {
        return ended;
    }

    /**
     * Returns whether the caller is running in a listener or on the event loop. The worker's shutdown waits for those
     * threads, so they would deadlock if they waited for the shutdown. Thread-safe.
     */
    public boolean needsCurrentThread() {
        return threads.isCurrent() || reports.isCurrent() || connection.loop().isCurrent();
    }
}
