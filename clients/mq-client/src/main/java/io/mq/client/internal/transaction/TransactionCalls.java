package io.mq.client.internal.transaction;

import io.grpc.Status.Code;
import io.mq.client.MqException;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.support.Backoff;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Reasons;
import io.mq.client.internal.support.Waiting;
import io.mq.proto.AbortTransactionRequest;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionState;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes the transaction calls, and repeats them across failovers. The methods block. They ignore interrupts, because an
 * abandoned call would leave its outcome unknown.
 *
 * <p>Thread-safe.
 */
final class TransactionCalls {

    /**
     * The last ids of the idle transactors. The server remembers each transactor, so all clients share them. Otherwise
     * every short-lived client would leave one behind. An id is valid for any user and cluster.
     */
    private static final Deque<TransactionId> IDLE = new ConcurrentLinkedDeque<>();

    private final Connection connection;
    private final TransactStreams streams;

    TransactionCalls(Connection connection) {
        this.connection = connection;
        this.streams = new TransactStreams(connection);
    }

    void close() {
        streams.close();
    }

    /**
     * Commits or prepares a transaction at most once.
     *
     * @param onUnknown receives the id of the request if its outcome stays unknown
     * @throws MqException if the request has not taken effect and never will, or if its outcome is unknown
     */
    <Q> void submit(
            MethodDescriptor<Q, ?> method, Function<TransactionId, Q> request, Consumer<TransactionId> onUnknown) {
        TransactionId id = next(IDLE.pollFirst());
        Retries retries = new Retries(connection.deadline().multipliedBy(2));
        boolean isUnknown = false;
        while (true) {
            try {
                call(method, request.apply(id));
                IDLE.addFirst(id);
                return;
            } catch (MqException e) {

                String suggested = e.metadata().get("coordinator_shard");
                if (suggested != null && !isUnknown && !id.hasCoordinatorShard()) {
                    // This refusal precedes all writes, so no shard has to recognize a retry.
                    id = id.toBuilder()
                            .setCoordinatorShard(Integer.parseInt(suggested))
                            .build();
                    continue;
                }
                boolean isFenced = e.reason().equals(Reasons.TRANSACTION_ROLLED_BACK);
                isUnknown = !isFenced && (isUnknown || e.isOutcomeUnknown());
                if ((isFenced || isTransient(e)) && retries.tryPause(e)) {
                    id = isFenced ? next(id) : id;
                    continue;
                }
                boolean hasTakenEffect = isUnknown && resolve(id, onUnknown);
                IDLE.addFirst(id);
                if (hasTakenEffect) {
                    return;
                }
                throw e.isOutcomeUnknown() ? rolledBackAfter(e) : e;
            }
        }
    }

    /** Drops the doubt that {@link #call} has added, now that the server has confirmed the rollback. */
    private static MqException rolledBackAfter(MqException failure) {
        return failure.getCause() instanceof MqException original && !original.isOutcomeUnknown()
                ? original
                : Errors.rolledBack("after this failure: " + failure.getMessage());
    }

    private TransactionId next(TransactionId last) {
        return TransactionId.newBuilder()
                .setTransactorId(last == null ? connection.random().nextLong() | 1 : last.getTransactorId())
                .setSequence(last == null ? 1 : last.getSequence() + 1)
                .build();
    }

    /** Returns whether a request has taken effect. If not, it never will. */
    boolean resolve(TransactionId id, Consumer<TransactionId> onUnknown) {
        AbortTransactionRequest abort =
                AbortTransactionRequest.newBuilder().setId(id).build();
        try {
            return retrying(() -> call(MessageQueueServiceGrpc.getAbortTransactionMethod(), abort))
                            .getState()
                    != TransactionState.TRANSACTION_ROLLED_BACK;
        } catch (MqException e) {
            onUnknown.accept(id);
            throw Errors.transactionUnconfirmed(e);
        }
    }

    /** Repeats an attempt after transient failures, until the client's deadline has passed. */
    <A> A retrying(Supplier<A> attempt) {
        Retries retries = new Retries(connection.deadline());
        while (true) {
            try {
                return attempt.get();
            } catch (MqException e) {
                if (!isWorthRepeating(e) || !retries.tryPause(e)) {
                    throw e;
                }
            }
        }
    }

    <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        try {
            // The call has its own deadline. This timeout matters only if the event loop stops.
            return Waiting.uninterruptibly(
                    streams.call(method, request), connection.deadline().multipliedBy(2), method.getBareMethodName());
        } catch (MqException e) {
            // gRPC itself uses this code for a response that is too large, and for HTTP/2's ENHANCE_YOUR_CALM.
            boolean mayHaveRun =
                    e.code() == Code.RESOURCE_EXHAUSTED && e.reason().isEmpty();
            throw mayHaveRun ? e.withUnknownOutcome() : e;
        }
    }

    /** A full disk refuses a new transaction at once, but the calls that complete one must outlast it. */
    static boolean isWorthRepeating(MqException failure) {
        return isTransient(failure)
                || failure.isOutcomeUnknown()
                || failure.reason().equals(Reasons.DISK_FULL);
    }

    /** Returns whether the failure is likely to pass without an operator's help. */
    private static boolean isTransient(MqException failure) {
        return switch (failure.code()) {
            case RESOURCE_EXHAUSTED ->
                failure.reason().equals(Reasons.BROKER_BUSY)
                        || (failure.reason().equals(Reasons.QUOTA_EXCEEDED)
                                && failure.retryAfter().isPresent());
            // Without a reason, the error comes from the transport.
            case INTERNAL -> failure.reason().isEmpty();
            default -> failure.isRetryable();
        };
    }

    /** The pauses between the attempts of one operation. */
    private final class Retries {
        private final Backoff backoff = connection.backoff();
        private final long untilNanos;

        Retries(Duration atMost) {
            untilNanos = System.nanoTime() + atMost.toNanos();
        }

        /** Waits for the next attempt. Returns false if the time is up. */
        boolean tryPause(MqException failure) {
            long left = untilNanos - System.nanoTime();
            Waiting.pause(Math.min(left, backoff.after(failure).toNanos()));
            return left > 0;
        }
    }
}
