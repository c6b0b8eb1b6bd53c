package io.mq.bench.peers.broker;

/** The batching strategy of a producer. */
public enum PublishMode {
    /** Optimized for throughput, with the batch settings that the broker's documentation recommends. */
    BATCHED,

    /** Batches end at {@link Publisher#flush}, so that their sizes do not depend on the broker's speed. */
    FLUSHED,

    /**
     * The mode for queue workloads. Some brokers, such as Kafka, deliver only whole batches to workers. For those
     * brokers, a batch is limited to what one worker prefetches: about {@link QueueClient#PREFETCH} messages of 100 B.
     */
    JOBS,
    /** Sends each message separately, with at most {@link #SINGLES_IN_FLIGHT} unacknowledged. */
    SINGLE,

    /** Like {@link #PROMPT}, with at most {@link #SINGLES_IN_FLIGHT} unacknowledged. */
    WINDOWED,
    /** Optimized for latency: messages are sent without waiting for a batch to fill. */
    PROMPT;

    /** The in-flight limit of {@link #SINGLE}, which equals that of {@code mq bench calls}. */
    public static final int SINGLES_IN_FLIGHT = 1024;

    /** Returns whether {@link #SINGLES_IN_FLIGHT} limits the unacknowledged messages. */
    public boolean hasWindow() {
        return this == SINGLE || this == WINDOWED;
    }
}
