package io.mq.core.queue;

/**
 * A message that is leased to a consumer, with the token that settles it.
 *
 * @param attempt the delivery attempt, starting at 1
 */
public record LeasedMessage(QueuedRecord message, int attempt, String messageId, String token) {}
