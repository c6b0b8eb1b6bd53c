package io.mq.jms.internal.client;

import io.mq.client.Transaction;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Supplies the transaction to which a session's sends and deliveries belong. {@link #get} throws
 * {@link IllegalStateException} if another thread has ended the caller's XA branch. Thread-safe.
 */
public interface CurrentTransaction extends Supplier<Optional<Transaction>> {
    /**
     * Ties the calling thread to the current XA branch, if there is one, so that {@link #get} returns that branch or
     * throws. Calls may be nested.
     *
     * @return the action that unpins the thread
     */
    Runnable pin();
}
