package io.mq.core.broker.kafka;

/**
 * A record's offset and time.
 *
 * @param timeMillis the record's create time, or its append time if it has none
 */
public record TimedOffset(long offset, long timeMillis) {}
