package io.mq.client.internal.transaction;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.support.Arguments;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.tracing.Tracing;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Begins a client's transactions, and holds what they share. Thread-safe. */
public final class Transactions {

    /** Long enough for batch work, while the messages of an abandoned transaction still return within minutes. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    final Connection connection;
    final Tracing tracing;
    final TransactionCalls calls;
    final int bytesMax;

    /** Runs timeouts. They end spans, which runs the application's span processors, so they avoid the event loop. */
    final Executor timeouts;

    public Transactions(Connection connection, Tracing tracing, int bytesMax) {
        this.connection = connection;
        this.tracing = tracing;
        this.calls = new TransactionCalls(connection);
        this.bytesMax = bytesMax;
        this.timeouts = connection.callbacks().pooled(1);
    }

    /** @param timeout zero for none */
    public PendingTransaction begin(Duration timeout) {
        Arguments.require(!timeout.isNegative(), "the timeout is negative; use zero for no timeout");
        if (connection.isClosed()) {
            throw Errors.closed("the client");
        }
        PendingTransaction transaction = new PendingTransaction(this);
        if (!timeout.isZero()) {
            transaction.expireAfter(timeout);
        }
        return transaction;
    }

    /** Ends the idle streams. Requests that are running still get their responses. */
    public void close() {
        calls.close();
    }
}
