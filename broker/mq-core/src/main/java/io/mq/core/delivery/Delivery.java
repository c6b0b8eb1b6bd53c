package io.mq.core.delivery;

import io.mq.core.message.topic.Topic;
import java.nio.ByteBuffer;

/**
 * A single message to be sent to a subscriber.
 *
 * @param appendTimeMillis the time when the broker appended the message, in milliseconds since the Unix epoch
 * @param attempt the delivery attempt for the subscriber's group, starting at 1; the count resets when this node
 *     restarts
 * @param record the encoded {@code mq.Record}, as stored
 */
public record Delivery(
        Topic topic, int partition, long offset, long appendTimeMillis, int attempt, ByteBuffer record) {}
