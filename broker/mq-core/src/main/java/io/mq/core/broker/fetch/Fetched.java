package io.mq.core.broker.fetch;

import io.mq.batch.Record;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.admin.KeptMessages;
import java.time.Instant;
import java.util.List;

/**
 * The messages returned by a fetch request.
 *
 * @param start the partition's oldest retained offset
 * @param end the offset that the partition's next message will get
 * @param compactionLimit no message at or after this offset had replaced an earlier one when the fetch ended
 */
public record Fetched(
        Topic topic, PartitionId partition, long start, long end, long compactionLimit, List<Message> messages) {

    public record Message(long offset, Instant appendTime, Record record) {}

    public static Fetched of(KeptMessages.Page page) {
        return new Fetched(
                page.topic(),
                page.partition(),
                page.start(),
                page.end(),
                0,
                page.messages().stream()
                        .map(kept -> new Message(kept.offset(), kept.appendTime(), kept.record()))
                        .toList());
    }

    public String messageId(Message message) {
        return MessageId.of(partition, message.offset());
    }
}
