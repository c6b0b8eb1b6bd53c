package io.mq.core.state.producer;

/**
 * The state of an idempotent producer.
 *
 * @param epoch starts at 1, and increases each time the producer is opened
 * @param lastUsedMillis when the producer was last opened or sent a batch, in milliseconds since the Unix epoch
 */
public record ProducerState(long id, int epoch, long lastUsedMillis) {}
