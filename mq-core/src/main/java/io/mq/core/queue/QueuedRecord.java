package io.mq.core.queue;

import io.mq.core.message.Topic;
import io.mq.core.message.MessageId;
import java.time.Instant;
import io.mq.batch.Record;

/** A message of a queue, at its place in its topic. */
public record QueuedRecord(Topic topic, int partition, long offset, Instant appendTime, Record record) {
public String messageId() { return MessageId.of(topic.partition(partition), offset); }
}
