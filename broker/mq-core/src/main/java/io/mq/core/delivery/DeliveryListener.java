package io.mq.core.delivery;

import io.mq.core.message.topic.Topic;

/** Receives delivery events for metrics. Implementations must be thread-safe and must not block. */
public interface DeliveryListener {

    /**
     * Called when messages have been passed to a subscriber's connection.
     *
     * @param bytes the stored size of the records
     * @param delayMillis the time since the oldest of the messages was appended
     */
    void delivered(Topic topic, int messages, long bytes, long delayMillis);

    /** Called when malformed messages were skipped instead of being sent to a reader. */
    default void skippedUnreadable(Topic topic, long messages) {}

    /** Called when a queue has leased messages without waiting for their append. */
    default void leasedWithAppend(long messages) {}

    /** Called when a queue releases leased messages that it has not passed to their consumer. */
    default void releasedUndelivered(long messages) {}
}
