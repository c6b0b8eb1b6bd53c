package io.mq.client;

/** How a consumer group tracks which messages it has processed. */
public enum AckMode {
    /**
     * A log group. Each partition is read in order by one {@link Consumer}, and the group commits an offset per
     * partition.
     */
    LOG,
    /** A queue group. Each message is leased to one {@link QueueWorker} and is settled individually. */
    QUEUE
}
