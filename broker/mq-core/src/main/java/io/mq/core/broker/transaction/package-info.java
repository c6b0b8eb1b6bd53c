/**
 * Runs transactions: validates a request, divides it among the shards, and commits it in one command or with a
 * two-phase commit. {@link io.mq.core.broker.transaction.TransactionOperations} is the entry point, and
 * {@code docs/explanation/transactions.md} describes the protocol.
 */
package io.mq.core.broker.transaction;
