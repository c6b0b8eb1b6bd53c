package io.mq.core.queue;

/** Names a message of a topic. */
public record MessagePlace(int partition, long offset) {}
