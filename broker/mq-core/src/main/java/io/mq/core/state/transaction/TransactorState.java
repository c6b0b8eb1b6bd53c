package io.mq.core.state.transaction;

import io.mq.core.command.transaction.TransactionStatus;

/**
 * A transactor's highest sequence number in a shard, and the status of that transaction.
 *
 * @param ownerHash identifies the user who first used the transactor. A name could be larger than the rest of the row.
 */
public record TransactorState(long sequence, TransactionStatus status, long lastUsedMillis, long ownerHash) {}
