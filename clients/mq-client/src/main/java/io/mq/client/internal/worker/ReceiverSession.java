package io.mq.client.internal.worker;

import io.mq.client.DeliveryState;
import io.mq.client.LeasedMessage;
import io.mq.client.MqException;
import io.mq.client.QueueReceiver;
import io.mq.client.ReceiverConfig;
import io.mq.client.SettleException;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.stream.ConsumeCall;
import io.mq.client.internal.support.Arguments;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.Credit;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;

/**
 * The session of a {@link QueueReceiver}, from which the application pulls messages.
 *
 * <p>After a rollback, a lost lease or a reconnect, the prefetched messages may be out of order or no longer leased.
 * The session then <em>rewinds</em>: it drains its credit, releases all that it has not delivered, and grants new
 * credit only when the server has confirmed the nacks and releases. Delivery thus resumes with the oldest message.
 *
 * <p>The public methods that this class adds are thread-safe. Everything else is confined to the event loop.
 */
public final class ReceiverSession extends WorkerSession {

    private static final Logger LOG = System.getLogger(QueueReceiver.class.getName());

    /** How long a poll waits for the server's confirmation after its own timeout has passed. */
    private static final Duration DRAIN_GRACE = Duration.ofSeconds(1);

    /** Keeps an application from retrying a refused commit in a tight loop. */
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMillis(500);

    private final PrefetchBuffer buffer;
    private final LingeringAcks lingeringAcks;
    private final Settlement redelivery;

    /** Like {@link #redelivery}, but leaves the delay to the group's backoff unless the application has set one. */
    private final Settlement afterRollback;

    private final Runnable creditSender = this::sendDeferredCredit;

    /** The futures of the {@link #close} calls that are waiting for the server. */
    private final List<CompletableFuture<Void>> pendingCloses = new ArrayList<>();

    private volatile Runnable onAvailable = () -> {};

    /** Whether a redelivered message has arrived since the session last held nothing. */
    private volatile boolean mayBeIsolated;

    private boolean isRewinding;
    private boolean isDraining;

    /** Whether messages arrive one by one with credit to spare, so that more credit causes no lease. */
    private boolean isTrickling;

    /** Ends the current period of the {@link PrefetchWindow}. Null while the application polls nothing. */
    private ClientLoop.Timer period;

    /** The number of pauses after refused commits that are in progress. */
    private int pauses;

    /** The drain request that the drain in flight will complete, or 0. */
    private long drain;

    /** Limits how long a closed receiver tries to send its last settlements. Null until that is all it has left to do. */
    private ClientLoop.Timer closeTimeout;

    public ReceiverSession(ReceiverConfig config, Connection connection) {
        super(init(config), connection);
        this.buffer = new PrefetchBuffer(
                config.prefetch(),
                config.prefetchMax(),
                config.prefetchBytes(),
                () -> connection.loop().later(this::advance));
        this.lingeringAcks = new LingeringAcks(connection.loop(), () -> {
            flushAcks();
            advance();
        });
        this.redelivery = SettleException.nack(
                        config.redeliveryDelay().orElse(Duration.ZERO), "rolled back or not acknowledged")
                .settlement();
        this.afterRollback = config.redeliveryDelay().isPresent()
                ? redelivery
                : redelivery.toBuilder().clearDelay().build();
    }

    private static ConsumeInit.Builder init(ReceiverConfig config) {
        ConsumeInit.Builder init = ConsumeInit.newBuilder()
                .addTopics(config.topic())
                .setConsumerGroup(config.group())
                .setConsumerId(config.consumerId().orElse(""))
                .setStart(config.start().toProto())
                .setSelector(config.selector())
                .setPriorityOrder(config.priorityOrder())
                .setKeyRuns(true)
                .setKeyAffinity(true);
        config.lease().map(Times::toProto).ifPresent(init::setLease);
        return init;
    }

    /**
     * Returns the next message, or null if none arrives in time and a drain brings none either.
     *
     * @param isWanted see {@link PrefetchBuffer#take}
     */
    public LeasedMessage poll(Duration atMost, BooleanSupplier isWanted) {
        long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(atMost));
        if (mayBeIsolated && nanos > 0 && !buffer.isReady()) {
            // After a consumer's crash, the server delays further messages until a drain shows that this one is idle.
            buffer.requestDrain();
        }
        LeasedMessage message = take(nanos, PrefetchBuffer.NO_DRAIN, isWanted);
        return message != null || !isWanted.getAsBoolean()
                ? message
                : take((nanos == 0 ? connection.deadline() : DRAIN_GRACE).toNanos(), buffer.requestDrain(), isWanted);
    }

    /** Returns the next prefetched message, or null. */
    public LeasedMessage pollBuffered() {
        return take(0, PrefetchBuffer.NO_DRAIN, () -> true);
    }

    private LeasedMessage take(long nanos, long untilDrain, BooleanSupplier isWanted) {
        long until = System.nanoTime() + nanos;
        Lease lease = buffer.take(until, untilDrain, isWanted);
        while (lease != null && !lease.tryStart(System.nanoTime())) {
            rewind(() -> {});
            lease = buffer.take(until, untilDrain, isWanted);
        }
        return lease == null ? null : lease.message;
    }

    /** Sets the callback, which must neither block nor throw. */
    public void onAvailable(Runnable callback) {
        onAvailable = callback;
        if (buffer.isReady()) {
            callback.run();
        }
    }

    public CompletableFuture<Void> ack(List<Lease> polled) {
        return settle(polled, Lease.ACK);
    }

    /** Like {@link #ack}, but waits briefly for further acks, which then share the future. */
    public CompletableFuture<Void> ackLazily(Lease polled) {
        return ended.isDone() ? ack(List.of(polled)) : lingeringAcks.add(polled);
    }

    private void flushAcks() {
        lingeringAcks.flush((batch, stored) -> settle(batch, Lease.ACK, stored));
    }

    /** Returns a future that completes on the event loop, when the server has answered for all the leases. */
    public CompletableFuture<Void> settle(List<Lease> polled, Settlement settlement) {
        requireOwn(polled);
        if (polled.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (ended.isDone()) {
            // The event loop may have stopped.
            return CompletableFuture.failedFuture(Errors.alreadySettled(polled.get(0).message));
        }
        CompletableFuture<Void> answered = new CompletableFuture<>();
        Runnable task = () -> settle(polled, settlement, answered);
        if (settlement.getAction() != Action.ACK && polled.stream().anyMatch(Lease::hasKey)) {
            rewind(task);
        } else {
            onLoop(task);
        }
        return answered;
    }

    private void settle(List<Lease> polled, Settlement settlement, CompletableFuture<Void> answered) {
        SharedResult result = new SharedResult(answered, polled.size());
        for (Lease lease : polled) {
            if (leases.isUnsettled(lease)) {
                lease.result = result;
                leases.settle(lease, settlement);
            } else {
                result.answered(Errors.alreadySettled(lease.message));
            }
        }
    }

    private void requireOwn(List<Lease> polled) {
        polled.forEach(lease -> Arguments.require(lease.session == this, "a message came from another receiver"));
    }

    public void redeliver(List<Lease> polled) {
        requireOwn(polled);
        rewind(() -> nack(polled, redelivery));
    }

    private void nack(List<Lease> polled, Settlement nack) {
        polled.stream().filter(leases::isUnsettled).forEach(lease -> leases.settle(lease, lease.adapt(nack)));
    }

    public void releasePrefetched() {
        buffer.cancelDemand();
        rewind(() -> {});
    }

    /** Empties the buffer at once, so that the caller's next poll cannot overtake the messages that go back. */
    private void rewind(Runnable then) {
        buffer.suspend();
        onLoop(() -> {
            if (stream.isOpen() && buffer.hasCredit()) {
                // Otherwise the drain would last for as long as new messages arrive and credit is left.
                stream.currentCall().send(Credit.newBuilder().setRevoke(true).build());
            }
            isRewinding = true;
            drain = 0;
            leases.dropAllUnstarted();
            buffer.resume();
            then.run();
        });
    }

    /** Earlier acks go first, so that a nack or a close cannot overtake them. */
    private void onLoop(Runnable task) {
        connection.loop().later(() -> {
            flushAcks();
            task.run();
            advance();
        });
    }

    /** Stops delivery. The future completes when no request is outstanding, or the server is unreachable. */
    public CompletableFuture<Void> close() {
        if (ended.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        stopPolls(null);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        rewind(() -> {
            closing = true;
            pendingCloses.add(closed);
        });
        return closed;
    }

    /** Undoes {@link #close} if polled messages are still unsettled. The future tells whether it did. */
    public CompletableFuture<Boolean> tryReopen() {
        if (ended.isDone()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> reopened = new CompletableFuture<>();
        onLoop(() -> {
            boolean isLingering = closing && closeTimeout == null && !stream.isClosed();
            if (isLingering) {
                closing = false;
                onAvailable = () -> {};
                buffer.restart();
            }
            reopened.complete(isLingering);
        });
        return reopened;
    }

    /** Like {@link #close}, but also nacks the messages that were polled. */
    public CompletableFuture<Void> closeAndNack() {
        stopPolls(null);
        rewind(() -> nack(leases.unsettled(), redelivery));
        return close();
    }

    /** Ends the session without waiting for the server. */
    public void abort(MqException why) {
        onLoop(() -> {
            shutDown(why);
            ended.complete(null);
        });
    }

    private void stopPolls(MqException failure) {
        if (buffer.stop(failure)) {
            onAvailable.run();
        }
    }

    @Override
    void onCommitting() {
        if (buffer.isDeferringCredit()) {
            onLoop(() -> {
                if (!stream.isClosed()) {
                    connection.loop().piggyback().add(creditSender);
                }
            });
        }
    }

    private void sendDeferredCredit() {
        buffer.expectCommitAfter(PrefetchBuffer.NO_COMMIT);
        advance();
    }

    @Override
    void onTransacted(List<Lease> acked) {
        buffer.expectCommitAfter(acked.size());
        onLoop(() -> acked.stream().filter(leases::isUnsettled).forEach(leases::removeTransacted));
    }

    @Override
    void onRolledBack(List<Lease> unsettled) {
        rewind(() -> nack(unsettled, afterRollback));
    }

    /**
     * A server that refuses every commit must not turn the whole queue into dead letters. Only a message's first attempt
     * counts, so that the application recognizes the redelivery.
     */
    @Override
    void onServerRefused(List<Lease> unsettled) {
        rewind(() -> {
            unsettled.stream()
                    .filter(leases::isUnsettled)
                    .forEach(lease -> leases.settle(
                            lease, lease.message.attempt() == 1 ? lease.adapt(redelivery) : HeldLeases.RELEASE));
            pauses++;
            ClientLoop.Timer _ = connection.loop().after(PAUSE_AFTER_REFUSAL, () -> {
                pauses--;
                advance();
            });
        });
    }

    @Override
    void onOpened(ConsumeReady ready) {
        buffer.setMaxAttempts(ready.getMaxAttempts());
    }

    @Override
    void onLeased(List<Lease> arrived, ReceiveResponse response) {
        buffer.setMaxAttempts(response.getMaxAttempts());
        TransactedAcks.linkRedeliveries(leases, arrived);
        if (arrived.stream().anyMatch(lease -> lease.message.attempt() > 1)) {
            mayBeIsolated = true;
        }
        boolean hasBecomeReady = !isRewinding && buffer.addAll(arrived, sizesOf(response));
        buffer.useCredit(arrived.size(), response.getCreditBytes());
        isTrickling = arrived.size() == 1 && buffer.hasCredit();
        if (hasBecomeReady) {
            onAvailable.run();
        }
    }

    /** Divides the size of the keys and headers evenly, because measuring each message would encode its headers. */
    private static IntUnaryOperator sizesOf(ReceiveResponse response) {
        long payloads = response.getMessagesList().stream()
                .mapToLong(message -> message.getPayload().size())
                .sum();
        int share =
                (int) (Math.max(0, response.getCreditBytes() - payloads) / Math.max(1, response.getMessagesCount()));
        return index -> response.getMessages(index).getPayload().size() + share;
    }

    @Override
    void onDrained() {
        isDraining = false;
        buffer.drained(drain);
        if (isRewinding) {
            // Messages that were released during the drain would be leased again and again, until the credit is used.
            leases.dropAllUnstarted();
        }
    }

    @Override
    void onStale(List<Lease> stale) {
        releasePrefetched();
        // An application that waits for the callback must poll again to renew its demand.
        onAvailable.run();
    }

    @Override
    void onLost(Lease lease) {
        if (!isRewinding && lease.hasKey()) {
            rewind(() -> {});
        }
    }

    @Override
    void onSettled(Lease lease, DeliveryState state, MqException failure) {
        if (lease.result != null) {
            lease.result.answered(failure);
        }
    }

    @Override
    public void interrupted() {
        super.interrupted();
        isDraining = false;
        buffer.drained(0);
        rewind(() -> {});
    }

    @Override
    void advance() {
        if (leases.isEmpty()) {
            mayBeIsolated = false;
        }
        if (stream.isOpen()) {
            ConsumeCall call = stream.currentCall();
            controlFlow(call);
            leases.send(call);
        }
        if (closing) {
            continueClosing();
        }
    }

    private void controlFlow(ConsumeCall call) {
        if (isDraining) {
            return;
        }
        if (isRewinding && buffer.hasCredit()) {
            startDrain(call, 0);
            return;
        }
        isRewinding = isRewinding && leases.isReturning();
        if (isRewinding || closing || pauses > 0 || leases.settler().isCatchingUp()) {
            return;
        }
        // Read the request first, so that the credit includes the demand of the poll that made it.
        long requested = buffer.pendingDrain();
        Credit credit = buffer.takeCredit();
        if ((credit != null && !isTrickling) || requested > 0) {
            // The acks can share the fsync of the new leases, and may unblock messages that a drain must find.
            flushAcks();
            leases.send(call);
        }
        if (credit != null) {
            call.send(credit);
            startPeriod();
        }
        if (requested > 0) {
            startDrain(call, requested);
        }
    }

    /** An application that has slowed down or stalled must not keep the messages and credit of a grown window. */
    private void startPeriod() {
        if (period != null || !buffer.isMeasuring() || stream.isClosed()) {
            return;
        }
        ClientLoop.Timer _ = connection.loop().after(PrefetchWindow.WORK, buffer::endRampUp);
        period = connection.loop().after(PrefetchWindow.PERIOD, () -> {
            period = null;
            if (buffer.endPeriod()) {
                LOG.log(Level.DEBUG, "A receiver of group {0} has slowed down, and reduces its prefetch", group());
                rewind(() -> {});
            }
            startPeriod();
        });
    }

    private void startDrain(ConsumeCall call, long request) {
        isDraining = true;
        drain = request;
        call.drain();
    }

    private void continueClosing() {
        if (!stream.isClosed() && leases.isEmpty() && !isDraining) {
            // JMS deletes subscriptions and temporary queues next, which needs the member to be gone.
            shutDown(Errors.closed("the receiver"), connection.deadline());
        }
        if (closeTimeout == null && !stream.isClosed() && leases.unsettled().isEmpty()) {
            // Otherwise the receiver would reconnect forever to a server that is gone. Its leases expire by themselves.
            Duration limit = connection.deadline().multipliedBy(3);
            closeTimeout = connection.loop().after(limit, () -> abort(Errors.noServer(limit, null)));
        }
        boolean isWaiting = stream.isOpen() ? isDraining || leases.isSettling() : stream.isClosed() && !ended.isDone();
        if (!isWaiting) {
            pendingCloses.forEach(close -> close.complete(null));
            pendingCloses.clear();
        }
    }

    @Override
    void onShutDown(MqException why, CompletableFuture<Void> departure) {
        flushAcks();
        connection.loop().piggyback().remove(creditSender);
        if (period != null) {
            period.cancel();
        }
        if (closeTimeout != null) {
            closeTimeout.cancel();
        }
        if (closing) {
            var _ = departure.thenRun(() -> ended.complete(null));
        } else {
            stopPolls(why);
            ended.completeExceptionally(why);
        }
    }

    @Override
    public void ended(ConsumeCall from, MqException why) {
        super.ended(from, why);
        advance();
    }
}
