package io.mq.jms.internal.producer;

import io.mq.batch.Record;
import io.mq.client.Transaction;
import io.mq.jms.MqDestination;
import io.mq.jms.internal.client.CurrentTransaction;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Publisher;
import io.mq.jms.internal.destination.ConnectionScope;
import io.mq.jms.internal.destination.DestinationResolver;
import io.mq.jms.internal.message.DuplicateIds;
import io.mq.jms.internal.message.ForeignProperties;
import io.mq.jms.internal.message.MessageEncoder;
import jakarta.jms.CompletionListener;
import jakarta.jms.Destination;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Sends the messages of one session's producers. */
public final class Sender {
    private final ConnectionScope scope;
    private final CurrentTransaction transaction;
    private final Completions completions = new Completions();
    private volatile boolean isClosed;

    /** Creates a sender that adds each message to the session's current transaction, if there is one. */
    public Sender(ConnectionScope scope, CurrentTransaction transaction) {
        this.scope = scope;
        this.transaction = transaction;
    }

    /** Sends a message, and waits until it is stored if the listener is null. */
    void send(Destination to, Message message, SendOptions options, CompletionListener listener) throws JMSException {
        Runnable unpin = transaction.pin();
        try {
            sendPinned(to, message, options, listener);
        } finally {
            unpin.run();
        }
    }

    private void sendPinned(Destination to, Message message, SendOptions options, CompletionListener listener)
            throws JMSException {
        MqDestination destination = MqDestination.from(to);
        if (message == null) {
            throw new MessageFormatException("the message is null; create one with the session");
        }
        ForeignProperties.requireSupported(message);
        long now = scope.options().clock().millis();
        options.stamp(message, to, now);
        Record record = MessageEncoder.toRecord(message);
        var plain = DuplicateIds.apply(message, record, destination.brokerName(), JmsErrors.call(transaction));
        var encoded =
                destination instanceof Topic ? plain.withHeader(ConnectionScope.ORIGIN_HEADER, scope.origin()) : plain;
        Instant due = options.delayMillis() == 0 ? null : Instant.ofEpochMilli(now + options.delayMillis());
        if (listener == null) {
            using(destination, topic -> JmsErrors.await(submit(topic, encoded, due, false)));
        } else {
            completions.awaitRoom();
            var sent = using(destination, topic -> submit(topic, encoded, due, true));
            completions.add(sent, message, record.heapBytes(), listener);
        }
    }

    private <T> T using(MqDestination destination, DestinationResolver.Use<T> use) throws JMSException {
        return JmsErrors.call(transaction).isPresent()
                ? use.apply(scope.resolver().resolveForTransaction(destination))
                : scope.resolver().using(destination, use);
    }

    private CompletableFuture<Void> submit(
            String topic, io.mq.client.Message message, Instant due, boolean isAsynchronous) throws JMSException {
        Consumer<Transaction> add =
                due == null ? into -> into.send(topic, message) : into -> into.schedule(topic, message, due);
        Publisher publisher = scope.shared().publisher();
        return JmsErrors.call(() -> {
            Optional<Transaction> current = transaction.get();
            if (current.isPresent()) {
                current.get().dropUndeliverableReplies();
                add.accept(current.get());
                return CompletableFuture.completedFuture(null);
            }
            // Only a transaction can retry a delayed message without duplicating it.
            return due == null ? publisher.send(topic, message, isAsynchronous) : publisher.commit(add);
        });
    }

    /** Refuses an action that waits for the completion listeners if one of them is the caller. */
    public void requireOutsideCallback(String action) throws JMSException {
        if (completions.isCurrent()) {
            throw new IllegalStateException("a CompletionListener must not " + action + "; use another thread");
        }
    }

    /** Waits until the listeners of all asynchronous sends have returned. */
    public void awaitCompletions(String action) throws JMSException {
        requireOutsideCallback(action);
        completions.awaitAll();
    }

    boolean isClosed() {
        return isClosed;
    }

    public void close() {
        completions.close();
        isClosed = true;
    }
}
