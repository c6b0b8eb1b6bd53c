package io.mq.client.internal.transaction;

import io.mq.batch.Record;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.MqException;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.consumer.TransactedOffsets;
import io.mq.client.internal.support.DeduplicationId;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.tracing.SendSpan;
import io.mq.client.internal.worker.Lease;
import io.mq.client.internal.worker.TransactedAcks;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionPublish;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The life cycle of a transaction, up to its commit, prepare or rollback.
 *
 * <p>Thread-safe. The monitor is not held during calls to the server, so the shared timeout thread never waits for one.
 */
public final class PendingTransaction {

    private enum State {
        OPEN,
        SUBMITTING,
        /** Committed or prepared. */
        TRANSACTED,
        /** Rolled back, unless {@link PendingTransaction#unresolved} is set. */
        FAILED
    }

    private final Transactions shared;
    private final TransactionBuffer buffer;
    private final Map<Consumer, TransactedOffsets> offsets = new HashMap<>();
    private final CompletableFuture<Void> success = new CompletableFuture<>();
    private final Map<String, String> attributes = new ConcurrentHashMap<>();
    private volatile boolean dropsReplies;
    private ClientLoop.Timer timer = () -> {};
    private State state = State.OPEN;
    private MqException failure;

    /** The id of the request whose outcome is unknown, or null. */
    private volatile TransactionId unresolved;

    PendingTransaction(Transactions shared) {
        this.shared = shared;
        this.buffer = new TransactionBuffer(shared.bytesMax);
    }

    /**
     * A timeout does not rewind consumers. The application has not seen the failure yet, so it would add the
     * redelivered messages to this transaction.
     */
    synchronized void expireAfter(Duration timeout) {
        timer = shared.connection
                .loop()
                .after(
                        timeout,
                        () -> shared.timeouts.execute(() -> failIf(State.OPEN, Errors.transactionTimeout(timeout))));
    }

    /**
     * @param entry the topic, partition and due time
     * @param id null if the message has none
     */
    public synchronized void send(String operation, TransactionPublish entry, Record record, DeduplicationId id) {
        requireOpen();
        SendSpan span = shared.tracing.startSend(operation, entry.getTopic(), record);
        try {
            buffer.send(entry, record, id, span);
        } catch (RuntimeException e) {
            if (span != null) {
                span.failed(e);
            }
            throw e;
        }
    }

    public synchronized void ack(Lease lease) {
        if (state == State.FAILED) {
            // The message shares the transaction's fate. Otherwise its lease would be renewed forever.
            TransactedAcks late = new TransactedAcks();
            late.add(lease);
            late.rolledBack();
        }
        requireOpen();
        buffer.ack(lease);
    }

    public synchronized boolean tryReplaceLease(Lease lease) {
        return state == State.OPEN && buffer.tryReplaceLease(lease);
    }

    public void dropUndeliverableReplies() {
        dropsReplies = true;
    }

    public Map<String, String> attributes() {
        return attributes;
    }

    public void whenTransacted(Runnable action) {
        var _ = success.thenRun(action);
    }

    public synchronized void addOffsets(
            Consumer consumer, Supplier<TransactedOffsets> empty, Iterable<ConsumedMessage> messages) {
        if (state == State.OPEN || state == State.FAILED) {
            TransactedOffsets ofConsumer = offsets.computeIfAbsent(consumer, key -> empty.get());
            messages.forEach(message -> ofConsumer.add(message.topicPartition(), message.offset()));
        }
        requireOpen();
    }

    private void requireOpen() {
        if (state == State.FAILED) {
            rewindConsumers();
            throw failure;
        }
        if (state != State.OPEN) {
            throw new IllegalStateException("the transaction has already been committed or prepared; begin a new one");
        }
    }

    public void commit() {
        submit(
                "commit",
                request -> shared.calls.submit(
                        MessageQueueServiceGrpc.getTransactMethod(),
                        id -> request.setId(id).build(),
                        id -> unresolved = id));
    }

    /** Returns false if the transaction is empty, so that nothing was prepared. */
    boolean prepare(String xid) {
        return submit(
                "prepare",
                request -> shared.calls.submit(
                        MessageQueueServiceGrpc.getPrepareTransactionMethod(),
                        id -> PrepareTransactionRequest.newBuilder()
                                .setId(id)
                                .setXid(xid)
                                .addAllPublishes(request.getPublishesList())
                                .addAllAcks(request.getAcksList())
                                .build(),
                        id -> unresolved = id));
    }

    private boolean submit(String operation, java.util.function.Consumer<TransactRequest.Builder> call) {
        shared.connection.loop().requireOtherThread(operation);
        TransactRequest.Builder request = startSubmitting();
        try {
            offsets.values().forEach(ofConsumer -> request.addAllOffsets(ofConsumer.startCommit()));
            if (hasWork(request)) {
                shared.tracing.transaction(operation, () -> callUntilAccepted(request, call));
            }
            transacted();
            success.complete(null);
            return hasWork(request);
        } catch (MqException e) {
            failIf(State.SUBMITTING, e);
            rewindConsumers();
            throw e;
        }
    }

    private static boolean hasWork(TransactRequest.Builder request) {
        return request.getPublishesCount() + request.getAcksCount() + request.getOffsetsCount() > 0;
    }

    private void callUntilAccepted(
            TransactRequest.Builder request, java.util.function.Consumer<TransactRequest.Builder> call) {
        UndeliverableReplies replies = new UndeliverableReplies(request);
        while (hasWork(request)) {
            try {
                call.accept(request);
                return;
            } catch (MqException e) {
                if (!dropsReplies || !replies.tryRecoverFrom(e)) {
                    throw e;
                }
            }
        }
    }

    private synchronized TransactRequest.Builder startSubmitting() {
        requireOpen();
        state = State.SUBMITTING;
        timer.cancel();
        return buffer.toRequest();
    }

    private synchronized void transacted() {
        state = State.TRANSACTED;
        offsets.values().forEach(TransactedOffsets::committed);
        offsets.clear();
        buffer.transacted();
    }

    /** Rolls back an open transaction. Returns false if it is too late for that. */
    public synchronized boolean tryRollBack() {
        if (state == State.SUBMITTING || state == State.TRANSACTED) {
            return false;
        }
        failIf(State.OPEN, Errors.rolledBack("by the application or its transaction manager"));
        rewindConsumers();
        return true;
    }

    /** Tells the receivers that the server has nacked the messages of this prepared transaction. */
    void rolledBackOnServer() {
        failIf(State.TRANSACTED, Errors.rolledBack("after it was prepared"));
    }

    private synchronized void failIf(State expected, MqException why) {
        if (state == expected) {
            state = State.FAILED;
            failure = why;
            timer.cancel();
            buffer.rolledBack(why);
        }
    }

    private synchronized void rewindConsumers() {
        offsets.values().forEach(TransactedOffsets::rolledBack);
        offsets.clear();
    }

    synchronized Optional<MqException> failure() {
        return Optional.ofNullable(failure);
    }

    Optional<TransactionId> unresolved() {
        return Optional.ofNullable(unresolved);
    }

    /** Returns whether the transaction has committed, and asks the server if that is unknown. */
    public boolean resolve() {
        shared.connection.loop().requireOtherThread("resolve");
        TransactionId id = unresolved;
        boolean hasCommitted = id != null && shared.calls.resolve(id, stillUnknown -> {});
        synchronized (this) {
            if (state == State.OPEN || state == State.SUBMITTING) {
                throw new IllegalStateException("the transaction has no outcome yet; commit it first");
            }
            if (id != null) {
                state = hasCommitted ? State.TRANSACTED : state;
                unresolved = null;
            }
            return state == State.TRANSACTED;
        }
    }
}
