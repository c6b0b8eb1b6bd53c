package io.mq.client;

/** How a consumer group keeps its progress. */
public enum AckMode {
    /** In order, one {@link Consumer} to a partition, by committed offset. */
    LOG,
    /** Each message is leased to one {@link QueueWorker}, and settled by itself. */
    QUEUE
}
