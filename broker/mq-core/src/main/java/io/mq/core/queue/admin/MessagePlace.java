package io.mq.core.queue.admin;

/** Identifies a message within a topic. */
public record MessagePlace(int partition, long offset) {}
