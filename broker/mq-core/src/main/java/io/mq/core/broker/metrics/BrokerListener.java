package io.mq.core.broker.metrics;

import io.mq.core.delivery.DeliveryListener;
import io.mq.core.journal.JournalListener;
import io.mq.core.message.topic.Topic;

/** Receives broker events for histogram metrics. Methods are called concurrently and must not block. */
public interface BrokerListener extends JournalListener, DeliveryListener {

    BrokerListener NONE = new BrokerListener() {};

    @Override
    default void delivered(Topic topic, int messages, long bytes, long delayMillis) {}

    @Override
    default void groupCommitSynced(int commands, int bytes, long placedBytes, long forceNanos) {}

    /** Called when a batch is acknowledged. {@code nanos} is the time since the batch was submitted. */
    default void published(int messages, int bytes, long nanos) {}

    /** Called when a checkpoint completes. {@code nanos} is its duration. */
    default void checkpointed(long nanos) {}
}
