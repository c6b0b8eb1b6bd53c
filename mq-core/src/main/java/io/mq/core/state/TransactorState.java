package io.mq.core.state;

import io.mq.core.command.TransactionStatus;

/** A transactor's highest sequence number in a shard, and the status of that transaction. */
public record TransactorState(long sequence, TransactionStatus status, long lastUsedMillis) {}
