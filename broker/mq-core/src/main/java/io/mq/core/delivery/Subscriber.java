package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The receiving end of a subscription, implemented by the protocol layer for an open call.
 *
 * <h2>Threads</h2>
 *
 * {@link #take}, {@link #assigned}, {@link #revoked} and {@link #end} are called by one thread at a time and must not
 * block.
 */
public interface Subscriber {

    /**
     * Returns whether the subscriber can accept messages without buffering them. When this becomes true, the subscriber
     * must call {@link Subscription#resume}.
     */
    boolean isReady();

    /**
     * Returns true if the subscriber is waiting for this node to free memory for outgoing messages. Such a wait is not
     * the client's fault, so it does not count as a stall. Thread-safe.
     */
    default boolean isWaitingForMemory() {
        return false;
    }

    /**
     * Returns the maximum number of bytes to read at a time for this subscriber. A larger batch is still read in full.
     */
    int readBytesMax();

    /** Returns whether the subscriber still uses the slice's buffer after {@link #take} returns. */
    default boolean keepsBytes() {
        return true;
    }

    /**
     * Returns the I/O thread of the subscriber's connection, or empty if there is none. Cached messages are sent on
     * this thread to avoid a thread switch. Tasks on it must never block on the disk.
     */
    default Optional<Executor> socket() {
        return Optional.empty();
    }

    /** Accepts some or all of a slice. Called only while {@link #isReady} is true. */
    PartitionSlice.Taken take(PartitionSlice slice);

    /** Called when a partition is assigned, before any of its messages are sent. */
    default void assigned(SubscriberAssignment assignment) {}

    /**
     * Called when a partition is revoked. No more of its messages follow.
     *
     * @param onReleased must be run, on any thread, when the subscriber has finished with the messages already sent
     */
    default void revoked(Topic topic, PartitionId partition, long generation, Runnable onReleased) {
        onReleased.run();
    }

    /** Called with the reason when the subscription ends. Not called after {@link Subscription#cancel()}. */
    void end(BrokerException reason);
}
