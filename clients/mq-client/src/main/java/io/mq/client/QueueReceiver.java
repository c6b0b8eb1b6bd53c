package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Waiting;
import io.mq.client.internal.tracing.Tracing;
import io.mq.client.internal.worker.Lease;
import io.mq.client.internal.worker.ReceiverSession;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * A member of a queue group from which the application pulls messages. Open one with {@link MqClient#receiver}.
 *
 * <p><b>Delivery.</b> Prefetching starts with the first poll. The receiver renews the lease of a polled message until
 * the application settles it, either here or with {@link Transaction#ack}. Any number of messages may be unsettled,
 * including several with the same key. Those arrive in order.
 *
 * <p><b>Threads.</b> Thread-safe. A receiver has no thread of its own. With {@link #onAvailable} and
 * {@link #pollBuffered}, one thread can serve many receivers.
 *
 * <p><b>Failure.</b> The receiver reconnects indefinitely. Polled messages can still be settled afterwards, unless they
 * were leased again in the meantime. After a fatal error, such as the deletion of the topic, polls throw.
 *
 * <p>A group's time limit ends the leases, but interrupts no thread; see {@link LeasedMessage#isLeaseLost}. Prefetched
 * messages go back after a tenth of the limit.
 */
public final class QueueReceiver implements AutoCloseable {

    private static final Logger LOG = System.getLogger(QueueReceiver.class.getName());

    private final String group;
    private final ReceiverSession session;
    private final Connection connection;
    private final Tracing tracing;

    private QueueReceiver(ReceiverConfig config, Connection connection, Tracing tracing) {
        this.group = config.group();
        this.session = new ReceiverSession(config, connection);
        this.connection = connection;
        this.tracing = tracing;
    }

    /** Opens a receiver, which stays in {@code running} until it has ended. */
    static QueueReceiver open(
            ReceiverConfig config, Connection connection, Tracing tracing, Set<QueueReceiver> running) {
        QueueReceiver receiver = new QueueReceiver(config, connection, tracing);
        try {
            Waiting.on(receiver.session.open(), connection.deadline().multipliedBy(2), "open the first stream");
        } catch (MqException e) {
            receiver.session.abort(e);
            throw e;
        }
        running.add(receiver);
        CompletableFuture<Void> _ = receiver.session.end().whenComplete((nothing, failure) -> running.remove(receiver));
        return receiver;
    }

    /**
     * Returns the next message, waiting up to {@code atMost} for one. Before it gives up, the receiver has the server
     * confirm that no message is ready. So even a poll with a zero timeout finds a message that was just published. If
     * the server does not respond, that step takes a second, or the client's deadline if the timeout is zero.
     *
     * @return empty if there is no message, the receiver is closed, or the thread is interrupted
     * @throws MqException if the receiver has failed
     */
    public Optional<LeasedMessage> poll(Duration atMost) {
        return poll(atMost, () -> true);
    }

    /**
     * Like {@link #poll(Duration)}, but stops waiting if the condition is false at the start, or after a concurrent
     * {@link #releasePrefetched}.
     *
     * @hidden for internal use only
     */
    public Optional<LeasedMessage> poll(Duration atMost, BooleanSupplier isWanted) {
        connection.loop().requireOtherThread("poll");
        return traced(session.poll(atMost, isWanted));
    }

    /**
     * Returns the next prefetched message, without blocking. If there is none, the receiver asks the server for one,
     * even with a prefetch of 0, and {@link #onAvailable} reports its arrival.
     *
     * @throws MqException if the receiver has failed
     */
    public Optional<LeasedMessage> pollBuffered() {
        return traced(session.pollBuffered());
    }

    private Optional<LeasedMessage> traced(LeasedMessage message) {
        if (message != null) {
            tracing.received(group, message);
        }
        return Optional.ofNullable(message);
    }

    /**
     * Sets the callback that runs when a message arrives in the empty prefetch buffer, and when the receiver closes or
     * fails. Call {@link #pollBuffered} until it returns empty, both after this method and after each callback.
     *
     * @param executor runs the callback. It is called on the client's event loop, so it must not block.
     */
    public void onAvailable(Executor executor, Runnable callback) {
        session.onAvailable(() -> {
            try {
                executor.execute(callback);
            } catch (RuntimeException e) {
                // An exception on the event loop would cancel the stream.
                LOG.log(Level.WARNING, "The callback of a receiver in group " + group + " failed", e);
            }
        });
    }

    /**
     * Acks messages of this receiver, and waits until the server has confirmed that. Each ack succeeds or fails by
     * itself; use a {@link Transaction} to ack all or none.
     *
     * @throws MqException if an ack fails, for example with {@code LEASE_LOST}, or is not confirmed within three times
     *     the client's deadline
     */
    public void ack(Collection<LeasedMessage> messages) {
        connection.loop().requireOtherThread("ack");
        Waiting.uninterruptibly(
                session.ack(leases(messages)), connection.deadline().multipliedBy(3), "ack");
    }

    /** Like {@link #ack}, but returns immediately. The future stays incomplete while the receiver is reconnecting. */
    public CompletableFuture<Void> ackAsync(Collection<LeasedMessage> messages) {
        return connection.callbacks().expose(session.ack(leases(messages)));
    }

    /**
     * Like {@link #ackAsync}, but the future completes on the event loop. Lazy acks are sent in batches, which share
     * a future.
     *
     * @hidden for internal use only
     */
    public CompletableFuture<Void> ackInBackground(LeasedMessage message, boolean isLazy) {
        return isLazy ? session.ackLazily(message.lease()) : session.ack(List.of(message.lease()));
    }

    /** Like {@link #ackAsync}, but nacks, rejects, parks or releases the messages. */
    public CompletableFuture<Void> settle(Collection<LeasedMessage> messages, SettleException how) {
        return connection.callbacks().expose(session.settle(leases(messages), how.settlement()));
    }

    /**
     * Nacks the messages with the {@linkplain ReceiverConfig.Builder#redeliveryDelay redelivery delay}, and releases the
     * prefetched ones, so that delivery starts again in the original order. Ignores settled messages. Does not block.
     */
    public void redeliver(Collection<LeasedMessage> messages) {
        session.redeliver(leases(messages));
    }

    private static List<Lease> leases(Collection<LeasedMessage> messages) {
        return messages.stream().map(LeasedMessage::lease).toList();
    }

    /** Returns the prefetched messages to the queue, and leases no more until the next poll. Does not block. */
    public void releasePrefetched() {
        session.releasePrefetched();
    }

    /**
     * Returns a future that completes when the receiver is closed, its messages are settled and it has left the group.
     * The future fails with an {@link MqException} after a fatal error.
     */
    public CompletableFuture<Void> ended() {
        return connection.callbacks().expose(session.end());
    }

    /**
     * Stops delivery, releases the prefetched messages, and waits up to the client's deadline for the settlements in
     * flight. Polled messages stay leased until they are settled or the client is closed. May be called again.
     */
    @Override
    public void close() {
        await(session.close());
    }

    /**
     * Undoes {@link #close}, and returns true, if polled messages are still unsettled.
     *
     * @hidden for internal use only
     */
    public boolean tryReopen() {
        try {
            return Waiting.uninterruptibly(session.tryReopen(), connection.deadline(), "reopen");
        } catch (MqException e) {
            // The event loop may still reopen the receiver.
            var _ = session.close();
            throw e;
        }
    }

    /** Closes the receivers concurrently, and nacks their unsettled messages. */
    static void closeAll(List<QueueReceiver> receivers) {
        if (!receivers.isEmpty()) {
            receivers
                    .get(0)
                    .await(CompletableFuture.allOf(receivers.stream()
                            .map(receiver -> receiver.session.closeAndNack())
                            .toArray(CompletableFuture[]::new)));
            receivers.forEach(receiver -> receiver.session.abort(Errors.closed("the client")));
        }
    }

    private void await(CompletableFuture<Void> closed) {
        if (connection.loop().isCurrent()) {
            return;
        }
        try {
            Waiting.uninterruptibly(closed, connection.deadline(), "close");
        } catch (MqException e) {
            LOG.log(
                    Level.DEBUG,
                    "The server did not confirm the close, so messages may stay leased until they expire",
                    e);
        }
    }
}
