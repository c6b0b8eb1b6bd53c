package io.mq.core.queue.context;

import io.mq.batch.Record;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.filter.Filter;
import io.mq.core.message.MessageId;
import io.mq.core.message.topic.Topic;
import java.time.Instant;

/** A queued message with its position in the source topic. */
public record QueuedRecord(Topic topic, int partition, long offset, Instant appendTime, Record record) {
    public static QueuedRecord of(Topic topic, Backlog backlog, Item item, Record record) {
        return new QueuedRecord(
                topic,
                backlog.id().partition().partition(),
                item.offset(),
                Instant.ofEpochMilli(item.appendedAt()),
                record);
    }

    public String messageId() {
        return MessageId.of(topic.partition(partition), offset);
    }

    public boolean matches(Filter filter, int attempt) {
        return filter.isAll() || filter.matches(record, appendTime.toEpochMilli(), attempt, this::messageId);
    }
}
