package io.mq.client.internal.consumer;

import io.mq.client.ConsumedBatch;
import io.mq.client.ConsumedMessage;
import io.mq.client.MessageListener;
import io.mq.client.MqException;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.consumer.AssignmentEvent.Change;
import io.mq.client.internal.support.Backoff;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Delivers a consumer's messages to its {@link MessageListener}. Each partition's messages are delivered one at a time,
 * and different partitions run concurrently up to the thread limit.
 *
 * <p>Thread-safe.
 */
public final class ListenerDispatcher {

    private static final Logger LOG = System.getLogger(ListenerDispatcher.class.getName());

    /** The maximum number of messages delivered from one partition before the thread moves on to another partition. */
    private static final int MESSAGES_AT_A_TIME = 500;

    /**
     * How long a thread delivers one partition's messages before it moves on to another partition. The limit keeps a
     * slow listener from starving the other partitions.
     */
    private static final long TIME_SLICE_NANOS = Duration.ofMillis(20).toNanos();

    private static final Duration RETRY_FIRST = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofSeconds(30);

    private final MessageListener listener;
    private final ListenerScheduler scheduler;
    private final Assignments assignments;
    private final ReceiveBuffer buffer;
    private final ConsumeSession session;
    private final Connection connection;
    private final ConsumerEvents events;
    private final Executor executor;
    private final Executor rebalances;
    private volatile boolean stopped;

    public ListenerDispatcher(
            MessageListener listener,
            ListenerScheduler scheduler,
            Assignments assignments,
            ReceiveBuffer buffer,
            ConsumeSession session,
            Connection connection,
            ConsumerEvents events) {
        this.listener = listener;
        this.scheduler = scheduler;
        this.assignments = assignments;
        this.buffer = buffer;
        this.session = session;
        this.connection = connection;
        this.events = events;
        this.executor = connection.callbacks().forListener(() -> stopped);
        this.rebalances = connection.callbacks().serial();
    }

    public void start() {
        assignments.onChange(this::changed);
        changed();
    }

    /** Stops delivering messages. A listener that is running finishes its current message. */
    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return !scheduler.isRunning();
    }

    private void changed() {
        AssignmentEvent event = assignments.pollEvent();
        while (event != null) {
            dispatchEvent(event);
            event = assignments.pollEvent();
        }
        AssignedPartition ready = claimPartition();
        while (ready != null) {
            AssignedPartition partition = ready;
            executor.execute(() -> run(partition, backoff()));
            ready = claimPartition();
        }
    }

    private AssignedPartition claimPartition() {
        return stopped ? null : scheduler.begin();
    }

    private Backoff backoff() {
        return new Backoff(RETRY_FIRST, RETRY_MAX, connection.random());
    }

    /**
     * Dispatches a rebalance event. A revocation or loss is deferred while the listener is running for that partition.
     */
    private void dispatchEvent(AssignmentEvent event) {
        boolean isBusy = event.change() != Change.ASSIGNED && scheduler.defer(event);
        if (!isBusy) {
            rebalances.execute(() -> events.handle(event));
        }
    }

    private void run(AssignedPartition partition, Backoff backoff) {
        ConsumedBatch batch = null;
        try {
            batch = stopped ? null : buffer.take(partition, MESSAGES_AT_A_TIME);
        } catch (MqException e) {
            LOG.log(Level.WARNING, "Received a corrupt batch from {0}; fetching it again", partition.partition);
            connection.loop().execute(() -> session.refetchDropped("received corrupt data"));
        }
        session.renewCredit();
        if (batch == null) {
            finished(partition);
            return;
        }
        deliver(partition, batch, backoff);
    }

    /**
     * Continues a partly delivered batch, unless the partition was revoked, lost or moved by a seek in the meantime.
     */
    private void resume(AssignedPartition partition, ConsumedBatch rest, Backoff backoff) {
        if (!assignments.processed(partition, rest.offset()) || stopped) {
            run(partition, backoff);
        } else {
            deliver(partition, rest, backoff);
        }
    }

    private void deliver(AssignedPartition partition, ConsumedBatch batch, Backoff backoff) {
        long sliceStart = System.nanoTime();
        for (ConsumedMessage message : batch) {
            try {
                listener.onMessage(message);
            } catch (Exception | Error e) {
                Duration delay = backoff.next();
                LOG.log(
                        Level.WARNING,
                        "A listener failed on " + message + ", which will be redelivered in " + delay,
                        e);
                ConsumedBatch rest = batch.part(message.offset(), batch.nextOffset());
                ClientLoop.Timer _ =
                        connection.loop().after(delay, () -> executor.execute(() -> resume(partition, rest, backoff)));
                return;
            }
            backoff.reset();
            if (!assignments.processed(partition, message.offset() + 1) || stopped) {
                executor.execute(() -> run(partition, backoff));
                return;
            }
            if (System.nanoTime() - sliceStart > TIME_SLICE_NANOS && message.offset() + 1 < batch.nextOffset()) {
                ConsumedBatch rest = batch.part(message.offset() + 1, batch.nextOffset());
                executor.execute(() -> resume(partition, rest, backoff));
                return;
            }
        }
        // The iterator may have skipped malformed records at the end of the batch, so mark those as processed too.
        assignments.processed(partition, batch.nextOffset());
        executor.execute(() -> run(partition, backoff));
    }

    private void finished(AssignedPartition partition) {
        for (AssignmentEvent event : scheduler.end(partition)) {
            rebalances.execute(() -> events.handle(event));
        }
        changed();
    }
}
