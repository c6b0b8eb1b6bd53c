package io.mq.jms.internal.consumer;

import io.mq.client.LeasedMessage;
import io.mq.client.MqException;
import io.mq.client.QueueReceiver;
import io.mq.client.Transaction;
import io.mq.jms.internal.client.CurrentTransaction;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.message.DuplicateIds;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Applies a session's transaction or acknowledgement mode to the messages that it delivers. Thread-safe. */
public final class Acknowledgements {
    private final int mode;
    private final CurrentTransaction transaction;
    private final Duration timeout;
    private Map<QueueReceiver, List<LeasedMessage>> unacknowledged = new HashMap<>();
    private final UnconfirmedAcks background;

    /** The acknowledgements for which {@link #acknowledge} stopped waiting. Its next call reports their result. */
    private volatile CompletableFuture<?> unconfirmed = CompletableFuture.completedFuture(null);

    private volatile boolean isClosed;

    /** The mode applies while there is no transaction. */
    public Acknowledgements(int mode, CurrentTransaction transaction, Duration timeout, boolean blocks) {
        this.mode = mode;
        this.transaction = transaction;
        this.timeout = timeout;
        this.background = new UnconfirmedAcks(mode == Session.DUPS_OK_ACKNOWLEDGE || !blocks);
    }

    boolean isAutomatic() {
        return mode != Session.CLIENT_ACKNOWLEDGE
                && mode != Session.SESSION_TRANSACTED
                && transaction.get().isEmpty();
    }

    /**
     * Returns what the next delivery must wait for. With {@code AUTO_ACKNOWLEDGE} that is the previous acknowledgement,
     * so that a crash repeats at most one consumed message. Lazy acknowledgements delay it only at their limit.
     */
    CompletableFuture<?> previous() {
        return background.room();
    }

    /** See {@link CurrentTransaction#pin}. */
    Runnable pinTransaction() {
        return transaction.pin();
    }

    /** Returns true if the current transaction has already received the message, and has taken over its new lease. */
    boolean tryReplaceLease(LeasedMessage message) {
        Optional<Transaction> current = findTransaction();
        return current.isPresent() && current.get().tryReplaceLease(message);
    }

    /** Returns the current transaction, unless it has failed. A delivery reports that failure. */
    Optional<Transaction> findTransaction() {
        try {
            return transaction.get();
        } catch (IllegalStateException | MqException ended) {
            return Optional.empty();
        }
    }

    /** Records a message before the application sees it. */
    void delivering(QueueReceiver receiver, LeasedMessage message) {
        Optional<Transaction> current = transaction.get();
        if (current.isPresent()) {
            current.get().ack(message);
            DuplicateIds.noteIn(current.get(), message);
            return;
        }
        synchronized (this) {
            unacknowledged.computeIfAbsent(receiver, key -> new ArrayList<>()).add(message);
        }
    }

    /** Ends a delivery, which has failed if the listener threw an exception. */
    void delivered(boolean hasSucceeded) {
        if (mode == Session.CLIENT_ACKNOWLEDGE || mode == Session.SESSION_TRANSACTED) {
            return;
        }
        if (!hasSucceeded) {
            recover();
            return;
        }
        takeAll().forEach(background::send);
    }

    /** Implements {@link Message#acknowledge}. */
    public void acknowledge() throws JMSException {
        if (isClosed) {
            throw JmsErrors.closed("session");
        }
        if (mode != Session.CLIENT_ACKNOWLEDGE) {
            return;
        }
        if (background.isLazy()) {
            takeAll().forEach(background::send);
            return;
        }
        List<CompletableFuture<?>> acks = new ArrayList<>(List.of(unconfirmed));
        takeAll().forEach((receiver, messages) -> acks.add(receiver.ackAsync(messages)));
        CompletableFuture<?> all = CompletableFuture.allOf(acks.toArray(CompletableFuture<?>[]::new));
        unconfirmed = CompletableFuture.completedFuture(null);
        try {
            all.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException | TimeoutException e) {
            unconfirmed = all;
            throw JmsErrors.of(e);
        } catch (ExecutionException e) {
            throw JmsErrors.of(e);
        }
    }

    public void recover() {
        takeAll().forEach(QueueReceiver::redeliver);
    }

    private synchronized Map<QueueReceiver, List<LeasedMessage>> takeAll() {
        var taken = unacknowledged;
        unacknowledged = new HashMap<>();
        return taken;
    }

    public void close() {
        isClosed = true;
        recover();
    }
}
