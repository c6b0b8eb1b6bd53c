package io.mq.client;

import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.Times;
import java.time.Instant;
import java.util.Optional;

/**
 * A message that a queue group has not finished with, as returned by {@link QueueAdmin}.
 *
 * @param place the message's partition and offset
 * @param timestamp the time at which the message was appended to its topic
 * @param content the current content, including any edits
 * @param explanation the message's state and the reason for it
 * @param original the content before any edit. Present only for an edited message whose original is still stored.
 */
public record QueuedMessage(
        MessagePlace place,
        Instant timestamp,
        MessageContent content,
        Explanation explanation,
        Optional<MessageContent> original) {

    static QueuedMessage of(io.mq.proto.QueuedMessage proto) {
        io.mq.proto.Message message = proto.getMessage();
        return new QueuedMessage(
                new MessagePlace(message.getPartition(), message.getOffset()),
                Times.of(message.getTimestamp()),
                new MessageContent(message),
                Explanation.of(proto.getExplanation()),
                Fields.optional(proto.hasOriginal(), new MessageContent(proto.getOriginal())));
    }
}
