package io.mq.core.command.transaction;

/** What a shard knows about a transaction. Stored by ordinal, so add new constants only at the end. */
public enum TransactionStatus {
    PREPARED,
    COMMITTED,
    ROLLED_BACK,
    /** The transactor has used a higher sequence number, so the shard no longer knows this number's outcome. */
    SUPERSEDED,
    /** The shard has no row with this id: the transaction was never prepared here, or it is finished. */
    NOT_FOUND
}
