package io.mq.client;

/**
 * A listener that is notified when a {@link Consumer} gains or loses partitions. The methods run on the polling thread,
 * or on a callback thread if the consumer has a {@link MessageListener}. For any one partition, a consumer runs only
 * one callback at a time.
 */
public interface RebalanceListener {

    /** Called when the partition is assigned to this consumer, before any of its messages are delivered. */
    default void assigned(TopicPartition partition) {}

    /**
     * Called before the partition moves to another consumer. The implementation can still commit delivered messages
     * with {@link Consumer#commitSync}. If automatic commits are enabled, the consumer commits after this method
     * returns.
     */
    default void revoked(TopicPartition partition) {}

    /**
     * Called when the consumer has lost the partition without a chance to commit, for example during a disconnect.
     * Uncommitted messages will be redelivered, to another consumer or to this one after a new assignment.
     */
    default void lost(TopicPartition partition) {}
}
