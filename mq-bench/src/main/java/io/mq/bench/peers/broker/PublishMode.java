package io.mq.bench.peers.broker;

/** How a producer sends. */
public enum PublishMode {
    /** For throughput: batches as the broker's documentation recommends them. */
    BATCHED,

    /** For workers: where a broker hands them whole batches, those hold about {@link QueueClient#PREFETCH} messages of 100 B. */
    JOBS,
    /** Each message by itself, {@link #SINGLES_IN_FLIGHT} unacknowledged at the most. */
    SINGLE,
    /** For latency: no message waits for others. */
    PROMPT;

    /** As many as {@code mq bench unary} keeps. */
    public static final int SINGLES_IN_FLIGHT = 1024;
}
