package io.mq.client;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A member of a queue group: hands single messages to a {@link QueueListener} and settles each by how that returns.
 *
 * <p><b>Guarantee.</b> At least once. A message whose ack is confirmed never comes again. Messages of one key are worked on
 * one after the other, and where one is not acknowledged the later ones go back to the server without an attempt. All
 * leases are renewed for as long as the work takes.
 *
 * <p><b>Threads.</b> Safe for use by any thread. The listener runs on daemon threads of the worker's own.
 *
 * <p><b>Failure.</b> Lost connections are made anew for as long as it takes. Work that was begun goes on meanwhile and is
 * settled afterwards; no other message is begun before its lease is renewed. What cannot be cured that way, such as a deleted
 * topic, fails {@link #ended}.
 */
public final class QueueWorker implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final WorkerSession session;
    private final Duration deadline;

    private QueueWorker(WorkerSession session, Duration deadline) {
        this.session = session;
        this.deadline = deadline;
    }

    static QueueWorker open(WorkerConfig config, QueueListener listener, Connection connection) {
        WorkerSession session = new WorkerSession(config, Objects.requireNonNull(listener, "listener"), connection);
        try {
            Waiting.on(session.open(), connection.deadline().multipliedBy(2), "open the first stream");
        } catch (MqException e) {
            session.finish(Duration.ZERO);
            throw e;
        }
        return new QueueWorker(session, connection.deadline());
    }

    /** Completes when the worker is closed; fails with an {@link MqException} where the server has ended it for good. */
    public CompletableFuture<Void> ended() {
        return session.end().copy();
    }

    /** {@link #close(Duration)} with 30 s. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Releases what was not begun, and waits until what is running is finished and settled. Listeners that take longer are
     * interrupted, and their messages lose an attempt. Called by one of this worker's listeners, it does not wait. May be
     * called twice.
     */
    public void close(Duration atMost) {
        session.finish(atMost);
        if (session.needsCurrentThread()) {
            return;
        }
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture<Void> unused = session.end().whenComplete((nothing, failure) -> over.countDown());
        try {
            // The session ends by its own timer; only callbacks of the application can take longer.
            boolean unusedInTime = over.await(atMost.plus(deadline).toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
