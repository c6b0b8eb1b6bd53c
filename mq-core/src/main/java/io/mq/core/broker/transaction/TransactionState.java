package io.mq.core.broker.transaction;

/** The state of a transaction, as clients see it. A heuristic outcome is one that an operator forced. */
public enum TransactionState {
    PREPARED,
    COMMITTED,
    ROLLED_BACK,
    HEURISTIC_COMMIT,
    HEURISTIC_ROLLBACK
}
