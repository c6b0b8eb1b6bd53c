package io.mq.jms.internal.consumer;

import io.mq.client.LeasedMessage;
import io.mq.client.QueueReceiver;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the acknowledgements whose result no call returns, and bounds how many of them a crash can undo. Thread-safe.
 */
final class UnconfirmedAcks {
    private static final Logger LOG = System.getLogger(UnconfirmedAcks.class.getName());

    /** Enough for 200,000 messages per second if a confirmation takes a few milliseconds. */
    static final int LAZY_MAX = 1000;

    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(null);

    private final int max;

    /** One entry for each message, oldest first. The messages of a batch share a future, which never fails. */
    private final Deque<CompletableFuture<?>> answers = new ArrayDeque<>();

    private CompletableFuture<?> lastBatch = NOTHING;
    private CompletableFuture<?> lastAnswer = NOTHING;

    UnconfirmedAcks(boolean isLazy) {
        max = isLazy ? LAZY_MAX : 1;
    }

    boolean isLazy() {
        return max > 1;
    }

    void send(QueueReceiver receiver, List<LeasedMessage> messages) {
        messages.forEach(message -> add(receiver.ackInBackground(message, isLazy()), message.topic()));
    }

    @SuppressWarnings("ReferenceEquality") // A batch is an identity.
    synchronized void add(CompletableFuture<?> batch, String topic) {
        if (batch != lastBatch) {
            lastBatch = batch;
            lastAnswer = batch.exceptionally(failure -> {
                LOG.log(Level.WARNING, "Messages from {0} may be redelivered: {1}", topic, failure.getMessage());
                return null;
            });
        }
        answers.add(lastAnswer);
        // Merge the entries that the next delivery must wait for.
        if (answers.size() > max) {
            CompletableFuture<?> oldest = answers.remove();
            if (!oldest.isDone()) {
                answers.addFirst(CompletableFuture.allOf(oldest, answers.remove()));
            }
        }
    }

    /** Returns a future that completes, possibly on the event loop, when there is room for another acknowledgement. */
    synchronized CompletableFuture<?> room() {
        return answers.size() < max ? NOTHING : answers.element();
    }
}
