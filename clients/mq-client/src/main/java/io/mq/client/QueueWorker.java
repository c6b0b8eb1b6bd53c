package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.support.Waiting;
import io.mq.client.internal.tracing.Tracing;
import io.mq.client.internal.worker.ListenerSession;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A member of a queue group. It passes each leased message to a {@link QueueListener}, and settles the message
 * according to the listener's outcome. Start a worker with {@link MqClient#worker}.
 *
 * <p><b>Delivery.</b> Delivery is at least once. A message whose ack was confirmed is never redelivered. Messages with
 * the same key are processed sequentially. If one of them is not acknowledged, the later ones return to the server
 * without using up an attempt. The worker renews its leases for as long as processing takes, up to the group's time
 * limit, at which it interrupts the listener. A message never runs twice at once in one worker: a redelivery gets the
 * result of the listener that is still running.
 *
 * <p><b>Threads.</b> Thread-safe. The listener runs on the worker's own daemon threads.
 *
 * <p><b>Failure.</b> The worker reconnects indefinitely. Running listeners continue during a disconnect, and their
 * messages are settled after the reconnect. After a reconnect, a prefetched message is passed to the listener only once
 * its lease has been renewed. A fatal error, such as the deletion of the topic, stops the worker and fails
 * {@link #ended}.
 *
 * <p>If the group holds messages back, as during a pause, the logger {@code io.mq.client.QueueWorker.holds} warns with
 * the reason.
 */
public final class QueueWorker implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final ListenerSession session;
    private final Duration deadline;

    private QueueWorker(ListenerSession session, Duration deadline) {
        this.session = session;
        this.deadline = deadline;
    }

    static QueueWorker open(WorkerConfig config, QueueListener listener, Connection connection, Tracing tracing) {
        Tracing.WorkerListeners listeners = tracing.wrap(config, Objects.requireNonNull(listener, "listener"));
        ListenerSession session =
                new ListenerSession(config, listeners.messages(), listeners.settlements(), connection);
        try {
            Waiting.on(session.open(), connection.deadline().multipliedBy(2), "open the first stream");
        } catch (MqException e) {
            session.finish(Duration.ZERO);
            throw e;
        }
        return new QueueWorker(session, connection.deadline());
    }

    /**
     * Returns a future that completes when the worker has been closed, or fails with an {@link MqException} after a
     * fatal error.
     */
    public CompletableFuture<Void> ended() {
        return session.end().copy();
    }

    /** Calls {@link #close(Duration)} with a timeout of 30 seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Stops the worker. Prefetched messages that have not reached the listener are released. This method waits up to
     * {@code atMost} for the messages in progress to be finished and settled. Listeners that are still running are then
     * interrupted, and each of their messages uses up one delivery attempt.
     *
     * <p>If called from one of this worker's listeners, the method returns without waiting. Calling it again is
     * harmless.
     */
    public void close(Duration atMost) {
        session.finish(atMost);
        if (session.needsCurrentThread()) {
            return;
        }
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture<Void> _ = session.end().whenComplete((nothing, failure) -> over.countDown());
        try {
            // The result of the wait is ignored. The session shuts itself down after atMost, so the wait can time out
            // only if an application callback is blocking.
            boolean unusedInTime = over.await(atMost.plus(deadline).toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
