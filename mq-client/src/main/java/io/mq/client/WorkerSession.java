package io.mq.client;

import io.mq.client.ConsumeMethod.Event;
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
 * A worker's side of the conversation with the server, over one stream after the other.
 *
 * <p>The prefetch is kept by credit. The server's own {@code prefetch} counts for one stream only, and would hand a worker
 * that is closing all that it releases again.
 *
 * <p>Confined to the loop, but for what says otherwise.
 */
final class WorkerSession implements ConsumeCall.Owner, LastingStream.Owner<ConsumeCall> {

    private static final Logger LOG = System.getLogger(QueueWorker.class.getName());

    /** Never used up: messages alone are counted. */
    private static final long CREDIT_BYTES = Long.MAX_VALUE / 4;

    /** The server may notice the end of an earlier stream at any later time, and then cuts its leases to 2 s. */
    private static final Duration INHERITED_RENEWAL = Duration.ofSeconds(1);

    /** A renewal that is due after a third of the lease is thus sent before half of it. */
    private static final int CHECKS_PER_LEASE = 6;

    private final WorkerConfig config;
    private final Connection connection;
    private final LastingStream<ConsumeCall> stream;
    private final SilenceWatch silence;
    private final ListenerThreads threads;
    private final SettlementReports reports;
    private final HeldLeases leases;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private String consumerId;

    /** The shortest that the server has given; null before the first message. */
    private Duration shortestLease;

    private ClientLoop.Timer renewals = () -> {};
    private ClientLoop.Timer inheritedRenewal = () -> {};
    private boolean closing;

    WorkerSession(WorkerConfig config, QueueListener listener, Connection connection) {
        this.config = config;
        this.connection = connection;
        this.stream = new LastingStream<>(connection, this);
        this.silence = new SilenceWatch(connection.loop(), stream);
        this.threads = new ListenerThreads(
                listener, config.concurrency(), () -> connection.loop().later(this::advance));
        this.reports = new SettlementReports(config.settlementListener(), connection.callbacks());
        this.leases = new HeldLeases(connection, threads, reports, this::advance);
        this.consumerId = config.consumerId().orElse("");
    }

    /** Completes when the first stream is open; fails if none is within the deadline. Safe for use by any thread. */
    CompletableFuture<Void> open() {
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

    /** Messages that are on their way when a call is cancelled lose an attempt, which is worse than a detour. */
    @Override
    public boolean mindsDetours() {
        return false;
    }

    @Override
    public void received(ConsumeCall from, Event event) {
        if (from != stream.present()) {
            return;
        }
        silence.heard();
        ConsumeResponse response = event.response();
        if (response.hasLeased()) {
            leased(response.getLeased());
        } else if (response.hasSettled()) {
            leases.settler().answered(response.getSettled());
        } else if (response.hasReady()) {
            stream.opened(() -> opened(response.getReady()));
        }
        advance();
    }

    private void opened(ConsumeReady ready) {
        consumerId = ready.getConsumerId();
        silence.start(ready);
        renewInherited();
        giveCredit(stream.present(), config.prefetch() - leases.countWithoutVerdictSent(), CREDIT_BYTES);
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
            leases.dropAllNotBegun();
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

    /** Sends and tells what there is, after whatever has happened. */
    private void advance() {
        if (stream.isClosed()) {
            return;
        }
        leases.collectVerdicts();
        if (stream.isOpen()) {
            ConsumeCall call = stream.present();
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
        if (from != stream.present()) {
            return;
        }
        if (stream.isWorthAnotherCall(why)) {
            stream.lost(why);
            return;
        }
        if (stream.firstOutcome().isDone()) {
            LOG.log(Level.WARNING, "A worker of the group {0} has ended: {1}", config.group(), why.getMessage());
        }
        shutDown(why);
    }

    @Override
    public void interrupted() {
        silence.stop();
        inheritedRenewal.cancel();
        leases.interrupted();
    }

    /** Ends when all that is held is settled, or after this time. Safe for use by any thread. */
    void finish(Duration atMost) {
        threads.stop();
        connection.loop().later(() -> {
            ClientLoop.Timer unused = connection.loop().after(atMost, () -> shutDown(Errors.closed("the worker")));
            closing = true;
            leases.dropAllNotBegun();
            advance();
        });
    }

    private void shutDown(MqException why) {
        if (stream.isClosed()) {
            return;
        }
        silence.stop();
        renewals.cancel();
        inheritedRenewal.cancel();
        // A half-close would release what was begun, and a message that hangs every worker would never die.
        stream.close(why, leases.isEmpty());
        leases.giveUp(why);
        threads.close();
        reports.afterAll(closing ? () -> ended.complete(null) : () -> ended.completeExceptionally(why));
    }

    /** Safe for use by any thread. */
    CompletableFuture<Void> end() {
        return ended;
    }

    /** Whether the end waits for the calling thread. Safe for use by any thread. */
    boolean needsCurrentThread() {
        return threads.isCurrent() || reports.isCurrent() || connection.loop().isCurrent();
    }
}
