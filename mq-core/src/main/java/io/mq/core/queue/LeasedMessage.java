package io.mq.core.queue;

/** @param attempt 1 for the first */
public record LeasedMessage(QueuedRecord message, int attempt, String token) {}
